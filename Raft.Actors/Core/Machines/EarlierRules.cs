using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Marks this thread while it runs a user's code for a log below <see cref="FeatureLevel.SafeDefaults"/>. The library's
/// collections then behave as they did when that log was written, in any kind of state machine.
/// </summary>
internal readonly struct EarlierRules : IDisposable
{
    [ThreadStatic]
    private static bool _apply;

    private readonly bool _outer;

    /// <param name="libraryLevel">The log's level.</param>
    public EarlierRules(int libraryLevel) => (_outer, _apply) = (_apply, libraryLevel < FeatureLevel.SafeDefaults);

    public static bool Apply => _apply;

    public void Dispose() => _apply = _outer;
}
