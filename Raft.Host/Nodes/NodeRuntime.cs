namespace Raft.Host.Nodes;

/// <summary>The settings of a node's process for which <c>Raft.Host.csproj</c> has no place.</summary>
internal static class NodeRuntime
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>Call it before the first socket.</summary>
    public static void Configure()
    {
        // Kestrel and the peers' transport pass on what a socket receives, so the pool need not be between them. All
        // other code that awaits a socket must yield: until then it holds up the messages of the peers.
        if (Environment.GetEnvironmentVariable(InlineCompletions) is null)
            Environment.SetEnvironmentVariable(InlineCompletions, "1");
    }
}
