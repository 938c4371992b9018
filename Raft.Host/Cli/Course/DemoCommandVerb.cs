using System.CommandLine;
using System.Net;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Demo;
using Raft.Host.Live;

namespace Raft.Host.Cli;

/// <summary><c>raft demo kill NODE</c> and the other orders to a demo that runs in another terminal.</summary>
internal sealed class DemoCommandVerb : Verb
{
    // A node that is restarted may need some seconds to stop.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private readonly Argument<string> _node;

    private readonly Option<string> _data = new("--data")
    {
        Description = "The data folder of the demo",
        HelpName = "DIR",
        DefaultValueFactory = _ => "data",
    };

    private readonly string _action;
    private readonly string _done;

    /// <param name="name">The verb.</param>
    /// <param name="action">The order's name in the demo's API.</param>
    /// <param name="done">The text after the node's name.</param>
    /// <param name="description">What it does.</param>
    public DemoCommandVerb(string name, string action, string done, string description)
        : base(name, description, $"raft demo {name} node-2", $"raft demo {name}{(name == "heal" ? "" : " leader")}")
    {
        (_action, _done) = (action, done);
        _node = name == "heal"
            ? new("NODE") { Description = "A node (default: all)", DefaultValueFactory = _ => DemoControl.All }
            : new("NODE") { Description = "node-1, node-2 …, or leader" };
        Add(_node);
        Add(_data);
    }

    /// <summary>All orders.</summary>
    public static IEnumerable<DemoCommandVerb> All() =>
    [
        new("kill", "kill", "is killed", "Kill a node's process, as kill -9 does."),
        new("start", "start", "starts", "Start a node again, with its data."),
        new("isolate", "isolate", "is cut off from the others", "Drop all messages between a node and the others."),
        new("heal", "heal", "reaches the others again", "Deliver the messages of a node again, or of all nodes."),
        new("pause", "pause", "is paused", "Pause a node's process, as kill -STOP does."),
        new("resume", "resume", "is resumed", "Resume a paused process, as kill -CONT does."),
    ];

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (node, data) = (line.GetValue(_node)!, line.GetValue(_data)!);
        using var http = new HttpClient(new EarlyResets(new())) { Timeout = RequestTimeout };
        if (new DemoAddress(data).Read() is not var (access, origin))
            return NoDemo(line, data);
        using var order = new HttpRequestMessage(
            HttpMethod.Post, $"{access.Control}/nodes/{Uri.EscapeDataString(node)}/{_action}");
        order.Headers.Add(DemoNetwork.TokenHeader, access.Token);
        order.Headers.Add("Origin", origin);
        try
        {
            using var answer = await http.SendAsync(order, cancel);
            if (answer.StatusCode == HttpStatusCode.NotFound)
                throw new UsageException(node == DemoControl.Leader
                    ? "no node leads now"
                    : $"{node}: the demo has no such node, or cannot do that on this system");
            if (answer.StatusCode == HttpStatusCode.Conflict)
                throw new UsageException(
                    $"{node} does not run: {CommandLine.ProgramName} demo start {node} starts it");
            if (answer.StatusCode == HttpStatusCode.InternalServerError)
            {
                WriteError(line, $"the demo has failed to {Name} {node}");
                return ExitCode.Unavailable;
            }

            answer.EnsureSuccessStatusCode();
            var state = await answer.Content.ReadFromJsonAsync(FeedJson.Bodies.DemoStateBody, cancel);
            var who = node == DemoControl.All ? "every node" : state?.Changed;
            line.InvocationConfiguration.Output.WriteLine(who is null ? $"{node} runs already" : $"{who} {_done}");
            return ExitCode.Done;
        }
        catch (HttpRequestException)
        {
            return NoDemo(line, data);
        }
    }

    private static int NoDemo(ParseResult line, string data)
    {
        WriteError(line, $"no demo runs with its data in {Path.GetFullPath(data)}: start one with "
            + $"{CommandLine.ProgramName} demo, or name its folder with --data");
        return ExitCode.Unavailable;
    }
}
