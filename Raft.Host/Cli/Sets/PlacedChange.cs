using System.CommandLine;
using System.Net;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft remove</c> and <c>raft add</c> for a placed set. A drain takes as long as its copies.</summary>
internal static class PlacedChange
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // A host that restarts, or a leader that changes, must not end the command.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Gives the order, and follows a drain until it ends. Returns the last response.</summary>
    public static async Task<HttpAnswer> Run(
        ParseResult line, ClusterClient client, EmbeddedSet set, string node, SetMemberBody? wanted,
        CancellationToken cancel)
    {
        var answer = await set.ChangeHost(client, node, wanted, cancel);
        var (shown, left, stuck) = ("", int.MaxValue, new System.Diagnostics.Stopwatch());
        while (answer.Status == HttpStatusCode.Accepted)
        {
            await Task.Delay(Pause, cancel);
            var now = await set.Placement(client, cancel);
            var host = now?.Hosts.FirstOrDefault(one => one.Node == node);
            // A host that falls silent counts as given up. Its replicas still move, and then it is no longer listed.
            if (now is not null && host?.State is null or PlacedHostBody.Drained)
                return await set.ChangeHost(client, node, null, cancel);
            var hasMoved = host?.Replicas < left;
            left = host?.Replicas ?? left;
            if (hasMoved || (host is { State: PlacedHostBody.Draining } && now!.State != PlacementBody.Blocked))
                stuck.Reset();
            else
                stuck.Start();
            var progress = now is null
                ? "no host responds"
                : $"{node} has {left} replicas{(host?.State is PlacedHostBody.GivenUp ? ", and is silent" : "")}. "
                    + now.Summary;
            if (stuck.Elapsed > Patience)
                return HttpAnswer.Unknown($"the drain is not complete, and raft status says more: {progress}");
            if (progress != shown)
                Verb.WriteError(line, shown = progress);
        }

        return answer;
    }
}
