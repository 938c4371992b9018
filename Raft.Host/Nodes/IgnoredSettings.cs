using Akka.Configuration;

namespace Raft.Host.Nodes;

/// <summary>Settings of Akka.NET that a node does not follow. Each gets a warning.</summary>
internal static class IgnoredSettings
{
    private const string Transport = "akka.remote.dot-netty.tcp";

    // With them Akka.NET serializes what the actors of one process send each other, and a node would serve no request.
    private static readonly string[] Serializing = ["akka.actor.serialize-messages", "akka.actor.serialize-creators"];

    /// <summary>The values that come before those of the user, in HOCON.</summary>
    public static string Fixed => string.Join('\n', Serializing.Select(key => $"{key} = off"));

    /// <summary>A sentence for each of them that the user has set.</summary>
    /// <param name="user">The user's settings.</param>
    /// <param name="hasTls">Whether the node has <c>raft.host.peers.tls</c>.</param>
    public static IEnumerable<string> Warnings(Config user, bool hasTls)
    {
        foreach (var key in Serializing.Where(IsSet))
            yield return $"{key} has no effect, because a node's local messages have no serializer. Remove it.";
        string[] otherTransport = hasTls ? [$"{Transport}.transport-class", $"{Transport}.log-transport"] : [];
        foreach (var key in otherTransport.Where(IsSet))
            yield return $"{key} has no effect, because raft.host.peers.tls needs the node's own transport. Remove it.";

        bool IsSet(string key) => user.GetString(key, "off")?.ToLowerInvariant() is not ("off" or "false" or "no");
    }
}
