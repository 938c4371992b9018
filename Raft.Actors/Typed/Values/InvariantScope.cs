using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>
/// Runs users' code in the invariant culture until it is disposed. A handler or a converter that formats or parses a
/// number then has the same result in every process.
/// </summary>
internal readonly struct InvariantScope : IDisposable
{
    // The culture is part of the execution context, so each change of it creates a context. A node's thread comes with
    // the same one for every command, and can switch between that and its invariant copy.
    [ThreadStatic]
    private static (ExecutionContext? Outer, ExecutionContext? Invariant) _last;

    private readonly object? _outer;            // the context, or the culture if the context's flow is suppressed

    private InvariantScope(object outer) => _outer = outer;

    /// <summary>Begins a scope. With false, it keeps the present culture.</summary>
    public static InvariantScope Begin(bool isWanted = true)
    {
        var own = CultureInfo.CurrentCulture;
        if (!isWanted || ReferenceEquals(own, CultureInfo.InvariantCulture))
            return default;
        var outer = ExecutionContext.Capture();
        if (outer is not null && outer == _last.Outer)
            ExecutionContext.Restore(_last.Invariant!);
        else
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            _last = (outer, ExecutionContext.Capture());
        }

        return new(outer ?? (object)own);
    }

    public void Dispose()
    {
        if (_outer is ExecutionContext context)
            ExecutionContext.Restore(context);
        else if (_outer is CultureInfo culture)
            CultureInfo.CurrentCulture = culture;
    }
}
