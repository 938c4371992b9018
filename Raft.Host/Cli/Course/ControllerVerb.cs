using System.CommandLine;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Controller;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>
/// <c>raft controller REQUEST</c>: the controller of the courses, for nodes with <c>raft.host.controller.enabled</c>.
/// </summary>
internal sealed class ControllerVerb : Verb
{
    public ControllerVerb()
        : base(
            "controller",
            "Control nodes over UDP, as a course's controller does. "
                + "Nodes listen for it if raft.host.controller.enabled is on.",
            ShellHint.Set("RAFT_CONTROLLER", "Node1=127.0.0.1:5555,Node2=127.0.0.1:5556"),
            "raft controller leader-info",
            "raft controller store k1 v1     # finds the leader",
            "raft controller retrieve",
            "raft controller shutdown --to Node1   # its process runs on, and the node takes no part",
            "raft controller restart --to Node1")
    {
        Add(new ControllerStoreVerb());
        Add(new ControllerRetrieveVerb());
        Add(new ControllerLeaderInfoVerb());
        Add(new ControllerCommandVerb(
            "shutdown", ControllerRequest.Shutdown,
            "Suspend a node while its process runs. It sends no response.", "will take no part"));
        Add(new ControllerCommandVerb(
            "restart", ControllerRequest.Restart, "Start a suspended node again from its disk.",
            "will start again"));
        Add(new ControllerCommandVerb(
            "timeout", ControllerRequest.Timeout, "Make a node start an election now.", "will start an election"));
        Add(new ControllerCommandVerb(
            "convert-follower", ControllerRequest.ConvertFollower, "Make a node a follower.",
            "will become a follower"));
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => throw new UsageException(
        $"a request is missing: one of {string.Join(", ", Subcommands.Select(verb => verb.Name))}");
}

/// <summary><c>raft controller store KEY VALUE</c>.</summary>
internal sealed class ControllerStoreVerb : ControllerRequestVerb
{
    private readonly Argument<string> _key = new("KEY") { Description = "The key to store" };
    private readonly Argument<string> _value = new("VALUE") { Description = "Its value" };

    public ControllerStoreVerb()
        : base(
            "store",
            "Store a value. The protocol has no response to this, so the command then looks for the value in "
                + "the log.",
            "raft controller store k1 v1     # prints: k1 is stored, in term 3")
    {
        Add(_key);
        Add(_value);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (key, value) = (line.GetValue(_key)!, line.GetValue(_value)!);
        var sent = await Ask(line, ControllerRequest.Store, key, value, cancel);
        if (sent.Answer is not null)
            return Redirected(line, sent);
        var seen = await Ask(line, ControllerRequest.Retrieve, null, null, cancel, sent.Node);
        if (seen.Answer is null)
            return NoAnswer(line, seen.Node, ExitCode.Unknown);
        var entry = ControllerMessage.ReadEntries(seen.Answer)?.LastOrDefault(
            entry => entry.Key == key && entry.Value == value);
        if (entry is null)
        {
            WriteError(line, $"outcome unknown: {key} = {value} is not in the log of {sent.Node.Name} now");
            return ExitCode.Unknown;
        }
        line.InvocationConfiguration.Output.WriteLine(
            WantsJson(line) ? Text(seen.Answer) : $"{key} is stored, in term {entry.Term}");
        return ExitCode.Done;
    }
}

/// <summary><c>raft controller retrieve</c>.</summary>
internal sealed class ControllerRetrieveVerb : ControllerRequestVerb
{
    public ControllerRetrieveVerb()
        : base(
            "retrieve",
            "Show the committed entries: term, key and value, separated by tabs.",
            "raft controller retrieve",
            "raft controller retrieve --json  # the datagram unchanged")
    {
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var got = await Ask(line, ControllerRequest.Retrieve, null, null, cancel);
        if (got.Answer is null)
            return NoAnswer(line, got.Node, ExitCode.Unavailable);
        if (ControllerMessage.ReadEntries(got.Answer) is not { } entries)
            return Redirected(line, got);
        var output = line.InvocationConfiguration.Output;
        if (WantsJson(line))
        {
            output.WriteLine(Text(got.Answer));
            return ExitCode.Done;
        }
        foreach (var entry in entries)
            output.WriteLine(
                $"{entry.Term}\t{TerminalText.Plain(entry.Key)}\t{TerminalText.Plain(entry.Value ?? "(deleted)")}");
        return ExitCode.Done;
    }
}

/// <summary><c>raft controller leader-info</c>.</summary>
internal sealed class ControllerLeaderInfoVerb : ControllerRequestVerb
{
    public ControllerLeaderInfoVerb()
        : base(
            "leader-info",
            "Ask a node for the leader. Exit code 1 if it has none.",
            "raft controller leader-info     # prints: Node1 leads, term 3 (from Node2)",
            "raft controller leader-info --to Node3")
    {
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var got = await Ask(line, ControllerRequest.LeaderInfo, null, null, cancel);
        if (got.Answer is null)
            return NoAnswer(line, got.Node, ExitCode.Unavailable);
        var info = ControllerMessage.Read(got.Answer);
        line.InvocationConfiguration.Output.WriteLine(WantsJson(line)
            ? Text(got.Answer)
            : TerminalText.Plain($"{(info?.Value is { } leader ? $"{leader} leads" : "no leader is known")}, "
                + $"term {info?.Term} (from {info?.Sender})"));
        return info?.Value is null ? ExitCode.NotFound : ExitCode.Done;
    }
}

/// <summary>A request that a node does not answer.</summary>
internal sealed class ControllerCommandVerb(string name, string request, string description, string effect)
    : ControllerRequestVerb(
        name, description, $"raft controller {name} --to Node1", $"raft controller {name} --to 127.0.0.1:5555")
{
    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (node, sent) = await Tell(line, request, cancel);
        if (!sent)
            return NoAnswer(line, node, ExitCode.Unavailable);
        if (!WantsJson(line))
            line.InvocationConfiguration.Output.WriteLine(
                $"{request} sent to {node.Name}: it {effect} if the datagram arrives");
        return ExitCode.Done;
    }
}
