using System.CommandLine;
using Raft.Host.Configuration;
using Raft.Host.Demo;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft demo</c>: a whole cluster on this computer, with nodes that can be killed.</summary>
internal sealed class DemoVerb : Verb
{
    private readonly Option<int> _nodes = new("--nodes")
    {
        Description = $"How many nodes, from 1 to {DemoNode.Most}",
        HelpName = "N",
        DefaultValueFactory = _ => 3,
    };

    private readonly Option<string> _data = new("--data")
    {
        Description = "The folder that holds the nodes' folders; the next demo uses it again",
        HelpName = "DIR",
        DefaultValueFactory = _ => "data",
    };

    private readonly Option<int> _portOffset = new("--port-offset")
    {
        Description = "Add this to every port, to run beside another cluster",
        HelpName = "N",
    };

    private readonly Option<bool> _cluster = new("--cluster")
    {
        Description = "Each node has only the address of a seed node, and the cluster manages its members itself",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print each event as one line of JSON" };

    private readonly Option<bool> _stopWithParent = new("--stop-with-parent")
    {
        Description = "Stop when standard input ends",
        Hidden = true,
    };

    public DemoVerb()
        : base(
            "demo",
            "Start a cluster of processes on this computer. Ctrl-C stops it.",
            "raft demo",
            "raft demo --nodes 5",
            "raft demo --cluster             # then, in another terminal: raft demo start node-4",
            "raft demo kill leader           # in another terminal: another node is elected",
            "raft demo start node-1          # it runs again and catches up",
            "raft demo --data /tmp/trial     # in another folder than data/",
            "raft demo --port-offset 100 --data /tmp/second     # a second one, on 8101… and 9101…",
            "raft demo --json | jq -c 'select(.event == \"leads\")'   # the leaders, for a script")
    {
        Add(_nodes);
        Add(_cluster);
        Add(_data);
        Add(_portOffset);
        Add(_json);
        Add(_stopWithParent);
        foreach (var order in DemoCommandVerb.All())
            Add(order);
        _nodes.Validators.Add(result =>
        {
            if (result.Tokens is [var count]
                && !(int.TryParse(count.Value, out var number) && number is >= 1 and <= DemoNode.Most))
                result.AddError($"--nodes must be from 1 to {DemoNode.Most}.");
        });
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (count, data, offset) = (line.GetValue(_nodes), line.GetValue(_data)!, line.GetValue(_portOffset));
        if (offset is < -7000 or > 50_000)
            throw new UsageException($"--port-offset {offset}: must be from -7000 to 50000");
        if (line.GetValue(_cluster) && count < 3)
            throw new UsageException($"--nodes {count}: must be at least 3 with --cluster");
        var hocon = Prepare(data);
        var nodes = line.GetValue(_cluster)
            ? Enumerable.Range(1, DemoNode.Most).Select(n => DemoNode.InCluster(n, offset, hocon, data)).ToList()
            : Enumerable.Range(1, count).Select(n => new DemoNode(n, count, offset, hocon, data)).ToList();
        IDemoOutput output = line.GetValue(_json)
            ? new DemoLines(line.InvocationConfiguration.Output)
            : new DemoScreen(Terminal.Out, data);
        // A node that joined in an earlier demo may be one of those that the group needs for its majority.
        var first = nodes.Where(node => node.Number <= count || Directory.Exists(Path.Combine(data, node.Name)));
        var cluster = new DemoCluster(nodes, [.. first], output, data);
        cluster.CheckPorts();
        using var stop = new StopSignals();
        if (line.GetValue(_stopWithParent))
            stop.StopWithParent();
        return await cluster.Run(stop.Token);
    }

    /// <summary>Creates the data folder. Returns the folder of the configurations.</summary>
    private static string Prepare(string data)
    {
        try
        {
            Actors.Storage.DurableFile.MakeFolder(data, isPrivate: false);
            return DemoFiles.Folder(data);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--data {data}: {refused.Message} Use a folder that you may write.");
        }
    }
}
