using System.CommandLine;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft snapshot</c>: takes a snapshot on every node.</summary>
internal sealed class SnapshotVerb : ClientVerb
{
    public SnapshotVerb()
        : base(
            "snapshot",
            "Take a snapshot on every node. It makes the journal smaller and the next start faster.",
            "raft snapshot                   # prints: node-1 has a snapshot up to 812, and so on",
            "raft snapshot --nodes 127.0.0.1:8002   # on that node only")
    {
    }

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var code = ExitCode.Done;
        var nodes = await cluster.GetStatus(cancel);
        foreach (var node in nodes)
        {
            var answer = await cluster.Ask(node.Address, HttpMethod.Post, "/v1/snapshot", cancel);
            if (!answer.Ok)
                code = Fail(line, IsEmbedded ? Named(answer, node.Name) : answer);
            else if (WantsJson(line))
                WriteJson(line, answer);
            else if (answer.Read(ApiJson.Bodies.SnapshotBody) is var taken)
                line.InvocationConfiguration.Output.WriteLine($"{taken.Node} has a snapshot up to {taken.Index}");
        }
        await WriteOthers(line, cluster, nodes, cancel);
        return code;
    }

    // All members have the same address.
    private static HttpAnswer Named(HttpAnswer failure, string? node) =>
        failure with { Problem = failure.Problem with { Detail = $"{node}: {failure.Problem.Detail}" } };
}
