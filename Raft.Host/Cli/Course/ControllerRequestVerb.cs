using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Controller;

namespace Raft.Host.Cli;

/// <summary>The address of a node for its controller.</summary>
/// <param name="Name">Its name, or its address if it has no name.</param>
/// <param name="Host">
/// Its host name or IP address. Each request resolves it: a stopped container has no address.
/// </param>
/// <param name="Port">Its UDP port.</param>
internal sealed record ControlledAddress(string Name, string Host, int Port);

/// <summary>The common part of a controller's requests: the node, and the wait for its answer.</summary>
internal abstract class ControllerRequestVerb : Verb
{
    /// <summary>The default of --nodes.</summary>
    public const string NodesVariable = "RAFT_CONTROLLER";

    private const string DefaultAddress = "127.0.0.1:5555";
    private const int MostHops = 3;

    // Long enough to find out that no process listens there.
    private static readonly TimeSpan OrderWait = TimeSpan.FromMilliseconds(100);

    private readonly Option<string?> _nodes = new("--nodes")
    {
        Description = $"Where the nodes listen (default: ${NodesVariable}, or {DefaultAddress})",
        HelpName = "NAME=HOST:PORT,…",
    };

    private readonly Option<string?> _to = new("--to")
    {
        Description = "One of these nodes, or an address (default: the first; for a query, the first that responds)",
        HelpName = "NAME|HOST:PORT",
    };

    private readonly Option<string> _wait = new("--wait")
    {
        Description = "How long to wait for a response",
        HelpName = "TIME",
        DefaultValueFactory = _ => "1s",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print the response unchanged" };

    protected ControllerRequestVerb(string name, string description, params string[] examples)
        : base(name, description, examples)
    {
        foreach (var option in new Option[] { _nodes, _to, _wait, _json })
            Add(option);
    }

    protected bool WantsJson(ParseResult line) => line.GetValue(_json);

    /// <summary>
    /// Sends a request to a node, and then to the leader that it names, if the leader's address is known.
    /// </summary>
    protected async Task<(ControlledAddress Node, byte[]? Answer)> Ask(
        ParseResult line, string request, string? key, string? value, CancellationToken cancel,
        ControlledAddress? node = null)
    {
        var client = new ControllerClient(Wait(line));
        var nodes = Nodes(line);
        node ??= line.GetValue(_to) is null ? await FirstToAnswer(client, nodes, cancel) : Chosen(line, nodes);
        for (var hops = 1; ; hops++)
        {
            var (answer, _) = await client.Ask(At(node), request, key, value, cancel);
            if (request is not (ControllerRequest.Store or ControllerRequest.Retrieve) || hops == MostHops
                || answer is null || LeaderIn(answer) is not { } leader
                || nodes.FirstOrDefault(other => other.Name == leader && other != node) is not { } leads)
                return (node, answer);
            node = leads;
        }
    }

    // A leader does not answer a STORE, so its silence does not show that a node is down.
    private static async Task<ControlledAddress> FirstToAnswer(
        ControllerClient client, List<ControlledAddress> nodes, CancellationToken cancel)
    {
        foreach (var node in nodes.Count > 1 ? nodes : [])
        {
            if (Resolve(node.Host) is { } host && (await client.Ask(
                new IPEndPoint(host, node.Port), ControllerRequest.LeaderInfo, null, null, cancel)).Answer is not null)
                return node;
        }
        return nodes[0];
    }

    /// <summary>Sends a request that has no answer; returns false if no process listens there.</summary>
    protected async Task<(ControlledAddress Node, bool Sent)> Tell(
        ParseResult line, string request, CancellationToken cancel)
    {
        var wait = Wait(line);
        var node = Chosen(line, Nodes(line));
        var (_, refused) = await new ControllerClient(wait < OrderWait ? wait : OrderWait).Ask(
            At(node), request, null, null, cancel);
        return (node, !refused);
    }

    /// <summary>Reports that the node did not answer.</summary>
    protected static int NoAnswer(ParseResult line, ControlledAddress node, int code)
    {
        WriteError(line, $"{node.Name} does not respond at {node.Host}:{node.Port}: "
            + "it is down, or raft.host.controller is off there");
        return code;
    }

    /// <summary>Prints that the node does not lead.</summary>
    protected int Redirected(ParseResult line, (ControlledAddress Node, byte[]? Answer) got)
    {
        if (WantsJson(line))
            line.InvocationConfiguration.Output.WriteLine(Text(got.Answer!));
        else
            WriteError(line, $"{got.Node.Name} does not lead; its leader is {LeaderIn(got.Answer!) ?? "not known"}");
        return ExitCode.NotFound;
    }

    /// <summary>An answer as text.</summary>
    protected static string Text(byte[] answer) => Encoding.UTF8.GetString(answer);

    private TimeSpan Wait(ParseResult line) => Durations.TryParse(line.GetValue(_wait)!, out var wait)
        ? wait
        : throw new UsageException($"--wait {line.GetValue(_wait)}: must be a time such as 500ms or 2s");

    private static string? LeaderIn(byte[] answer) =>
        ControllerMessage.Read(answer) is { Request: ControllerRequest.LeaderInfo, Value: { } leader } ? leader : null;

    private List<ControlledAddress> Nodes(ParseResult line)
    {
        var usual = Environment.GetEnvironmentVariable(NodesVariable);
        var text = line.GetValue(_nodes) ?? (string.IsNullOrWhiteSpace(usual) ? DefaultAddress : usual);
        var parts = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return parts.Length > 0
            ? [.. parts.Select(Node)]
            : throw new UsageException($"--nodes: names no node; it must have an address such as {DefaultAddress}");
    }

    private ControlledAddress Chosen(ParseResult line, List<ControlledAddress> nodes) => line.GetValue(_to) is { } to
        ? nodes.FirstOrDefault(node => node.Name == to) ?? (to.Contains(':', StringComparison.Ordinal)
            ? Node(to)
            : throw new UsageException(
                $"--to {to}: must be HOST:PORT or one of {string.Join(", ", nodes.Select(node => node.Name))}"))
        : nodes[0];

    private static ControlledAddress Node(string text)
    {
        var (name, address) = text.Split('=', 2) is [var left, var right] ? (left.Trim(), right.Trim()) : (text, text);
        return MemberRules.EndPoint(address) is { } node
            ? new ControlledAddress(name, node.Host, node.Port)
            : throw new UsageException($"{text}: must be HOST:PORT, such as {DefaultAddress}");
    }

    private static IPEndPoint At(ControlledAddress node) => new(
        Resolve(node.Host)
            ?? throw new UsageException($"{node.Host}: has no address; use another name or an IP address"),
        node.Port);

    private static IPAddress? Resolve(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out var address)
                ? address
                : Dns.GetHostAddresses(host)
                    .OrderByDescending(a => a.AddressFamily == AddressFamily.InterNetwork).First();
        }
        catch (Exception unknown) when (unknown is SocketException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
