using System.CommandLine;
using System.Net;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Host.Cli;

/// <summary><c>raft hash</c>: whether the nodes have the same state.</summary>
internal sealed class HashVerb : ClientVerb
{
    private readonly Option<long?> _index = new("--index")
    {
        Description = "The index to compare at (default: the last that all nodes have applied)",
        HelpName = "N",
    };

    public HashVerb()
        : base(
            "hash",
            "Compare the state of all nodes. Exit code 1 if two nodes differ at the same index: one of them has "
                + "diverged.",
            "raft hash",
            "raft hash --index 812 --json") => Add(_index);

    protected override bool IsForAnyGroup => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var nodes = await cluster.GetStatus(cancel);
        var seen = nodes.Where(node => node.Status is not null).Select(node => node.Status!.AppliedIndex).ToList();
        if (seen.Count == 0)
            return FailWithoutStatus(line, nodes);

        var index = line.GetValue(_index) ?? seen.Where(applied => applied > 0).DefaultIfEmpty().Min();
        var hashes = await Task.WhenAll(nodes.Select(node => Ask(cluster, node, index, cancel)));
        var known = Math.Max(Different(node => node.Hash), Different(node => node.State));
        Print(line, new HashesBody(index, known < 2, hashes));
        await WriteOthers(line, cluster, nodes, cancel);
        if (known == 0)
            WriteError(line, $"no node returned its hash at index {index}");
        else if (known > 1)
            WriteError(line, $"the nodes have diverged: their states differ at index {index}");
        return known == 1 ? ExitCode.Done : ExitCode.NotFound;

        int Different(Func<NodeHashBody, string?> hash) => hashes.Select(hash).OfType<string>().Distinct().Count();
    }

    private static async Task<NodeHashBody> Ask(
        ClusterClient cluster, NodeView node, long index, CancellationToken cancel)
    {
        if (node.Status is null)
            return new NodeHashBody(node.Address.Authority, node.Name, null, node.Error);
        var answer = await cluster.Ask(node.Address, HttpMethod.Get, $"/v1/hash?index={index}", cancel);
        var hash = answer.Ok ? answer.Read(ApiJson.Bodies.HashBody) : null;
        var error = answer is { Status: HttpStatusCode.NotFound, IsForeign: false }
            ? "no hash at this index"
            : answer.Problem.Detail;
        return new NodeHashBody(node.Address.Authority, node.Status.Node, hash?.Hash, hash is null ? error : null)
        {
            State = hash?.State,
        };
    }

    private void Print(ParseResult line, HashesBody hashes)
    {
        var output = line.InvocationConfiguration.Output;
        if (WantsJson(line))
        {
            output.WriteLine(JsonSerializer.Serialize(hashes, ApiJson.Bodies.HashesBody));
            return;
        }

        foreach (var node in hashes.Nodes)
        {
            var state = node.State is null ? "" : $"\t{node.State}";
            output.WriteLine($"{node.Node ?? "-"}\t{node.Address}\t{hashes.Index}\t{node.Hash ?? node.Error}{state}");
        }
    }
}
