using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft recover</c>: after the permanent loss of a majority.</summary>
internal sealed class RecoverVerb : Verb
{
    private readonly OfflineOptions _offline = new();
    private readonly NumberingOptions _numbering = new();

    private readonly Option<string> _members = new("--members")
    {
        Description = "Other members than the settings expect, with this node. It then serves at once",
        HelpName = "NODE=ADDRESS,…",
    };

    private readonly Option<long?> _skip = new("--skip")
    {
        Description = "Instead: skip the entry that stops every node's state machine. Stop all nodes, "
            + "and do it on each",
        HelpName = "INDEX",
    };

    private readonly Option<string?> _note = new("--note")
    {
        Description = "The reason; the journal stores it",
        HelpName = "TEXT",
    };

    private readonly Option<string?> _shards = new("--shards")
    {
        Description = "If --group is a set: only these of its shards, such as 1-4,7; also removed replicas",
        HelpName = "NUMBERS",
    };

    private readonly Option<string?> _without = new("--without")
    {
        Description = "For a placed set: the hosts that are gone. Only shards that lose their majority are recovered",
        HelpName = "NODE,…",
    };

    private readonly Option<bool> _alone = OfflineOptions.Alone();
    private readonly Option<bool> _yes = new("--yes") { Description = "Do not ask for confirmation" };

    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public RecoverVerb()
        : base(
            "recover",
            "Start a new cluster from one surviving node. For a cluster that lost its majority permanently. The node "
                + "must be stopped. Entries that only the lost nodes had are lost.",
            "raft recover --config hocon/node-3.conf --data data           # then start the others with empty folders",
            "raft recover --config hocon/node-3.conf --data data --alone   # a cluster of one",
            "raft recover --config appsettings.json --group bank   # a group, or the shards of a set that you confirm",
            "raft recover --config appsettings.json --group bank --without h4,h5   # on each host of a placed set",
            "raft recover --config hocon/node-3.conf --skip 4711   # on every node, while none of them runs")
    {
        _offline.AddTo(this);
        foreach (var option in new Option[] { _alone, _members, _skip, _shards, _without, _note, _yes, _json })
            Add(option);
        _numbering.AddTo(this);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        try
        {
            return await Run(line, _offline.Plan(line));
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException(refused.Message);
        }
    }

    private async Task<int> Run(ParseResult line, StoppedNode plan)
    {
        var alone = line.GetValue(_alone);
        var named = OfflineOptions.Named(line.GetValue(_members), alone, plan);
        if (plan.NamesSet())
            return await RecoverSet(line, plan, named);
        if (Array.Find([_shards, _without], one => line.GetValue(one) is not null) is { } option)
            throw new UsageException(
                $"{option.Name} is for a set, and {plan.Folder} has none with the name {plan.Group}");
        if (line.GetValue(_skip) is { } index)
        {
            return named is null && !alone
                ? await Skip(line, plan, index)
                : throw new UsageException("--skip changes no members: leave out --members and --alone");
        }

        await using var offline = OfflineSystem.Open(plan);
        var report = await offline.Read(_ => { });
        if (LogVerb.Damage(report) is { } damage)
        {
            WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error, damage));
            return ExitCode.NotFound;
        }

        var (members, numbering) = Next(line, plan, named, report.Ledger);
        var (before, now) = (report.Ledger.Configuration, DateTimeOffset.UtcNow);
        Warn(line, plan, report.Ledger, members);
        if (RecoveryEvents.RemovalOf(before, plan.Raft.Node) is { } removal)
            WriteError(line, Terminal.Alarm(
                line.InvocationConfiguration.Error, $"{removal}. Go on only if they are all lost"));
        if (offline.Node.LostEntries(report.Ledger) is { } lost)
            WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error, lost));
        if (offline.Node.OutvotedAt(report.Ledger) is > 0 and var outvoted)
            WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error,
                $"the state of {plan.Name} differs from the majority at index {outvoted}, and the new cluster "
                + "would have that state. Use another node or a backup, unless you know that this state is right"));
        foreach (var warning in NumberingOptions.Warnings(
            numbering, numbering.First(before, report.Ledger.Log.LastIndex, now), now))
            WriteError(line, warning);
        if (!line.GetValue(_yes) && OfflineOptions.Ask(line, $"Type {plan.Name} to continue") != plan.Name)
            throw new UsageException($"nothing was changed: type {plan.Name}, or use --yes");
        return await Recover(line, offline, members, numbering);
    }

    private async Task<int> RecoverSet(ParseResult line, StoppedNode plan, IReadOnlyList<Member>? named)
    {
        if (line.GetValue(_skip) is not null)
            throw new UsageException($"--skip is for one shard: name it, as in --group {plan.Group}-1");
        await using var offline = OfflineSystem.Open(plan);
        var hasMembers = named is not null || line.GetValue(_alone);
        var recovery = new SetRecovery(line, offline, ledger => Next(line, plan, named, ledger), hasMembers)
        {
            Lost = await LostHosts.Of(
                offline, line.GetValue(_without), hasMembers || line.GetValue(_shards) is not null),
        };
        return await recovery.Run(
            line.GetValue(_shards), line.GetValue(_yes), OfflineOptions.Note("recover", line.GetValue(_note)),
            line.GetValue(_json));
    }

    private (NewMembers, Numbering) Next(ParseResult line, StoppedNode plan, IReadOnlyList<Member>? named, Ledger data)
    {
        var expected = plan.VotersOf(isShard: data.Bootstrap?.IsPlaced == true);
        var members = named is not null ? NewMembers.Named(named, expected is { IsPlaced: true } ? expected : null)
            : NewMembers.Of(plan.Raft, expected, data.Configuration, line.GetValue(_alone)).AsLearners();
        var numbering = _numbering.Of(line, plan);
        _numbering.RefuseClock(line, numbering.ClockProblem(data.Configuration, DateTimeOffset.UtcNow));
        return (members, numbering);
    }

    private async Task<int> Skip(ParseResult line, StoppedNode plan, long index)
    {
        await using var offline = OfflineSystem.Open(plan);
        await offline.Node.Skip(index, OfflineOptions.Note("recover", line.GetValue(_note)));
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject { ["node"] = plan.Name, ["skipped"] = index }.ToJsonString()
            : $"{plan.Name} skips entry {index}. Do the same on every other node before you start one.");
        return ExitCode.Done;
    }

    private async Task<int> Recover(ParseResult line, OfflineSystem offline, NewMembers next, Numbering numbering)
    {
        var (node, note) = (offline.Plan.Name, OfflineOptions.Note("recover", line.GetValue(_note)));
        var done = await offline.Node.Recover(_ => next, note, numbering);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["node"] = node,
                ["term"] = done.Ledger.Term,
                ["lastIndex"] = done.Ledger.Log.LastIndex,
                ["members"] = new JsonArray([.. next.Members.Select(one => JsonValue.Create(one.Node.Value))]),
            }.ToJsonString()
            : $"{node} is the first node of the new cluster: term {done.Ledger.Term}, "
                + $"log up to {done.Ledger.Log.LastIndex}. Start it.");
        OfflineOptions.AfterRecovery(line, offline.Plan, next);
        return ExitCode.Done;
    }

    private static void Warn(ParseResult line, StoppedNode plan, Ledger ledger, NewMembers members)
    {
        var error = line.InvocationConfiguration.Error;
        var (node, voters) = (plan.Name, ledger.Configuration.Voters);
        var lost = ledger.Configuration.Members.Keys.Where(known => known != plan.Raft.Node).ToList();
        var ofOthers = lost.Count == 0 ? "" : Environment.NewLine
            + $"Never start one of these nodes again with its old data, or there are two clusters: {Names(lost)}.";
        error.WriteLine(Terminal.Alarm(error,
            $"""
            THIS CAN LOSE DATA THAT WAS ACKNOWLEDGED.
            {node} has the log up to {ledger.Log.LastIndex} of term {ledger.Log.LastTerm}, in {plan.Folder}.
            Entries that only the other nodes have are lost, also committed ones.
            Entries that {node} has become committed, also those that were not committed before.
            Never do this while a majority of these nodes can start again: {Names(voters)}.{ofOthers}
            The new cluster: {OfflineOptions.Describe(members)}.
            """));
    }

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);
}
