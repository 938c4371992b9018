namespace Raft.Actors.Machines;

/// <summary>
/// Decides about the findings of checks that came later than the programs that they check. They are refusals, unless
/// the operator has turned them into warnings. The setting is a variable of the environment, because a state machine
/// is checked in its constructor, before it has a node, and a program can have its HOCON compiled in.
/// </summary>
internal sealed class TypeChecks
{
    /// <summary>The name of the variable.</summary>
    public const string Setting = "RAFT_TYPE_CHECKS";

    private const int MaxWarnings = 16;

    private readonly HashSet<string> _found = [];
    private Action<string>? _warn;

    /// <summary>Logs the warnings so far, and all later ones. Each is logged once.</summary>
    public void LogTo(Action<string> warn)
    {
        lock (_found)
        {
            if (_warn is null)
                _found.ToList().ForEach(warn);
            _warn = warn;
        }
    }

    /// <summary>Returns the reason for a refusal, which names the setting. Or warns, and returns null.</summary>
    /// <param name="problem">What the check has found, or null.</param>
    public string? Refusal(string? problem)
    {
        if (problem is null)
            return null;
        if (!"warn".Equals(Environment.GetEnvironmentVariable(Setting), StringComparison.OrdinalIgnoreCase))
            return $"{problem}. If this does no harm, set the environment variable {Setting}=warn";
        var warning = $"{problem}. This is accepted because of {Setting}=warn";
        lock (_found)
        {
            if (_found.Count < MaxWarnings && _found.Add(warning))
                _warn?.Invoke(warning);
        }

        return null;
    }
}
