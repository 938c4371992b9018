namespace Raft.Host.Api;

/// <summary>How a verb ended, for scripts.</summary>
internal static class ExitCode
{
    /// <summary>Done.</summary>
    public const int Done = 0;

    /// <summary>There is no such key, or the condition of the request does not hold.</summary>
    public const int NotFound = 1;

    /// <summary>The command line, a file or a setting is wrong; nothing was changed.</summary>
    public const int Usage = 2;

    /// <summary>No node could serve the request; nothing was committed.</summary>
    public const int Unavailable = 3;

    /// <summary>The write may or may not have happened.</summary>
    public const int Unknown = 4;

    /// <summary>Stopped by Ctrl-C before it was done (as in shells: 128 and the signal's number).</summary>
    public const int Interrupted = 130;

    /// <summary>This program has a bug (as in sysexits.h).</summary>
    public const int Bug = 70;
}
