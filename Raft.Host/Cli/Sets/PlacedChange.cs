using System.CommandLine;
using System.Net;
using Raft.AspNetCore;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft remove</c> and <c>raft add</c> for a placed set. A drain takes as long as its copies.</summary>
internal static class PlacedChange
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Gives the order, and follows a drain until it ends. Returns the last response.</summary>
    public static async Task<HttpAnswer> Run(
        ParseResult line, ClusterClient client, EmbeddedSet set, string node, SetMemberBody? wanted,
        CancellationToken cancel)
    {
        var answer = await set.ChangeHost(client, node, wanted, cancel);
        var (shown, drain, watch) = ("", new DrainProgress(node), System.Diagnostics.Stopwatch.StartNew());
        while (answer.Status == HttpStatusCode.Accepted)
        {
            await Task.Delay(Pause, cancel);
            drain.Update(await set.Placement(client, cancel), watch.Elapsed);
            if (drain.IsDone)
                return await set.ChangeHost(client, node, null, cancel);
            if (drain.IsStuck)
                return HttpAnswer.Unknown($"the drain is not complete, and raft status says more: {drain.Text}");
            if (drain.Text != shown)
                Verb.WriteError(line, shown = drain.Text);
        }

        return answer;
    }
}
