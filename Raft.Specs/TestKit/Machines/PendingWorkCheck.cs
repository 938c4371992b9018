using System.Text;
using Raft.Actors.Machines;

namespace Raft.Testing.Machines;

/// <summary>
/// Checks that all versions have the same effects and timers after each entry. Only the times of timers may differ.
/// </summary>
/// <param name="latest">The handlers of the new version, which can read what both versions write.</param>
internal sealed class PendingWorkCheck(Handlers latest)
{
    private const string Rule = "A stored command must emit the same effects and start the same timers for ever: add "
        + "a new version of the command for the new behaviour.";

    private readonly Dictionary<long, (string Version, List<string> Pending)> _first = [];

    /// <summary>Returns how the step of a version differs from what another one had at its index, or null.</summary>
    public string? FaultIn(EntryStep step, long index, string version, Func<string> command)
    {
        if (step is MachineStep { Disagreement: { } how })
            return $"In the {version} version, {how}. {Rule}";
        var pending = Describe(step.PendingWork);
        if (_first.TryAdd(index, (version, pending)))
            return null;
        var first = _first[index];
        return Lack(first, (version, pending)) ?? Lack((version, pending), first);

        string? Lack((string Version, List<string> Pending) one, (string Version, List<string> Pending) other) =>
            one.Pending.Except(other.Pending).FirstOrDefault() is { } extra
                ? $"After {command()}, the {one.Version} version has {extra}, and the {other.Version} version has "
                    + $"not. {Rule}"
                : null;
    }

    private static string TextOf(ReadOnlyMemory<byte> typed) =>
        $"{TypedBytes.NameIn(typed)} {Encoding.UTF8.GetString(TypedBytes.JsonIn(typed).Span)}";

    private List<string> Describe(PendingWork work) =>
    [
        .. work.Timers.Concat(work.UtcTimers).Select(timer =>
            $"the timer '{timer.Name}' for {TextOf(PendingWorkHash.CommandAsToday(latest, timer.Command))}"),
        .. work.Effects.Select(effect => $"the effect {TextOf(PendingWorkHash.EffectAsToday(latest, effect.Effect))} "
            + $"as number {effect.Id.Number} of entry {effect.Id.Index}"),
    ];
}
