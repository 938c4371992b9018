using Raft.Actors.Configuration;

namespace Raft.Host.Configuration;

/// <summary>An error of the user. The verb prints it as one line on standard error, and returns exit code 2.</summary>
internal sealed class UsageException(string message) : Exception(message)
{
    /// <inheritdoc cref="RaftConfigException.CanPass"/>
    public bool CanPass { get; init; }
}
