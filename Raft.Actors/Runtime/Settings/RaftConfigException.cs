namespace Raft.Actors.Configuration;

/// <summary>A setting is not valid. The message has the key, the value and the problem.</summary>
public sealed class RaftConfigException(string key, string value, string problem)
    : Exception($"{key} = {value}: {problem}")
{
    /// <summary>The setting's full path, such as <c>raft.heartbeat-interval</c>.</summary>
    public string Key => key;

    /// <summary>The value in the configuration.</summary>
    public string Value => value;

    /// <summary>The problem with the value.</summary>
    public string Problem => problem;

    /// <summary>
    /// Whether a later start can succeed without a change of the settings: a name does not resolve yet, a port is in
    /// use, a disk is full. The exit code of the program tells a service manager.
    /// </summary>
    internal bool CanPass { get; init; }
}
