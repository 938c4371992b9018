using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>
/// Runs users' code in the invariant culture until it is disposed. A handler or a converter that formats or parses a
/// number then has the same result in every process.
/// </summary>
internal readonly struct InvariantScope : IDisposable
{
    private readonly CultureInfo? _outer;

    private InvariantScope(CultureInfo outer) =>
        (_outer, CultureInfo.CurrentCulture) = (outer, CultureInfo.InvariantCulture);

    /// <summary>Begins a scope. With false, it keeps the present culture.</summary>
    public static InvariantScope Begin(bool isWanted = true) =>
        isWanted && CultureInfo.CurrentCulture is var own && !ReferenceEquals(own, CultureInfo.InvariantCulture)
            ? new(own)
            : default;

    public void Dispose()
    {
        if (_outer is not null)
            CultureInfo.CurrentCulture = _outer;
    }
}
