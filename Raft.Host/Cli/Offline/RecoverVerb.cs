using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft recover</c>: shows a <see cref="RecoveryPlan"/>, and carries out what is confirmed.</summary>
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

    private async Task<int> Run(ParseResult line, StoppedNode node)
    {
        var (isSet, alone) = (node.NamesSet(), line.GetValue(_alone));
        var plan = new RecoveryPlan(
            node.Raft, node.VotersOf, alone, OfflineOptions.Named(line.GetValue(_members), alone, node))
        {
            Scope = !isSet ? RecoveryScope.Group
                : line.GetValue(_shards) is null ? RecoveryScope.Set : RecoveryScope.SomeShards,
            Numbering = _numbering.Of(line, node),
            Now = DateTimeOffset.UtcNow,
            OnWrongClock = problem => _numbering.RefuseClock(line, problem),
        };
        if (!isSet && Array.Find([_shards, _without], one => line.GetValue(one) is not null) is { } option)
            throw new UsageException(
                $"{option.Name} is for a set, and {node.Folder} has none with the name {node.Group}");
        await using var offline = OfflineSystem.Open(node);
        if (line.GetValue(_skip) is { } index)
            return await Skip(line, offline, plan, index);
        return await (isSet ? RecoverSet(line, offline, plan) : RecoverGroup(line, offline, plan));
    }

    private async Task<int> Skip(ParseResult line, OfflineSystem offline, RecoveryPlan plan, long index)
    {
        if (plan.Scope != RecoveryScope.Group)
            throw new UsageException($"--skip is for one shard: name it, as in --group {offline.Plan.Group}-1");
        if (plan.HasMembers)
            throw new UsageException("--skip changes no members: leave out --members and --alone");
        await offline.Node.Skip(index, NoteOf(line));
        Print(line, new() { ["node"] = offline.Plan.Name, ["skipped"] = index },
            $"{offline.Plan.Name} skips entry {index}. Do the same on every other node before you start one.");
        return ExitCode.Done;
    }

    private async Task<int> RecoverGroup(ParseResult line, OfflineSystem offline, RecoveryPlan plan)
    {
        if (await offline.Node.FindEmptyRefusal() is { } refusal)
            return await BeginEmpty(line, offline.Plan, refusal);
        var (node, report) = (offline.Plan, await offline.Read(_ => { }));
        if (LogVerb.Damage(report) is { } damage)
        {
            WriteError(line, Terminal.Alarm(line.InvocationConfiguration.Error, damage));
            if (!report.HasForeignEvents)
                return ExitCode.NotFound;
        }

        var survivor = Show(line, plan.Judge(node.Group, report.Ledger, offline.Node.LoadMark()));
        Confirm(line, node, plan, [survivor]);
        var next = plan.MembersAfter(report.Ledger);
        var done = (await offline.Node.Recover(plan, NoteOf(line))).Ledger;
        var json = new JsonObject
        {
            ["node"] = node.Name,
            ["term"] = done.Term,
            ["lastIndex"] = done.Log.LastIndex,
            ["members"] = new JsonArray([.. next.Members.Select(one => JsonValue.Create(one.Node.Value))]),
            ["lastWrite"] = new JsonObject { ["term"] = survivor.End.Term, ["index"] = survivor.End.Index },
        };
        Print(line, json, $"{node.Name} is the first node of the new cluster: term {done.Term}, "
            + $"log up to {done.Log.LastIndex}. Start it.");
        WriteError(line, $"to compare this copy with another one, use its last write: term {survivor.End.Term}, "
            + $"index {survivor.End.Index}");
        PrintNextSteps(line, node, next);
        return ExitCode.Done;
    }

    private async Task<int> BeginEmpty(ParseResult line, StoppedNode node, EmptyRefusal refusal)
    {
        WriteError(line, $"{node.Name} refuses its journal, and has no data of {node.Group} to recover. If you "
            + "continue, it gives up its former journal, sets aside any entries of a former replica, and starts empty");
        if (!line.GetValue(_yes) && OfflineOptions.Ask(line, $"Type {node.Name} to continue") != node.Name)
            throw new UsageException($"nothing was changed: type {node.Name}, or use --yes");
        await refusal.End();
        Print(line, new() { ["node"] = node.Name, ["term"] = 0, ["lastIndex"] = 0, ["members"] = new JsonArray() },
            $"{node.Name} has no data of {node.Group}, and now accepts its journal. If the group has lost its "
            + "majority, recover it on another node, or restore a backup.");
        return ExitCode.Done;
    }

    private async Task<int> RecoverSet(ParseResult line, OfflineSystem offline, RecoveryPlan plan)
    {
        var (node, placement) = (offline.Plan, offline.Node.PlacementOf(offline.Plan.Group));
        var record = await placement.Read();
        plan = plan with { Lost = LostHosts(line.GetValue(_without), node, plan, record) };
        if (await offline.Node.CountOf(node.Group) is not (> 0 and var count))
            throw new UsageException(
                $"{node.Folder} has shards of {node.Group}, but not their number under the name {node.Name}. Check the "
                + $"node's name, or recover each shard, as in --group {node.Group}-1");
        var chosen = ShardNumbers.Of(line.GetValue(_shards), count);
        List<Survivor> all = [];
        foreach (var place in ShardPlace.All(node.Group, count))
        {
            var replica = offline.NodeOf(place.Group);
            var (ledger, _, damage) = await replica.Read(_ => { });
            var mark = damage is null ? replica.LoadMark() : null;
            all.Add(Show(line, plan.Judge(place.Group, ledger, mark, damage, chosen.Contains(place.Index))));
        }

        var picked = Confirm(line, node, plan, all);
        chosen.IntersectWith(picked ?? chosen);
        await RecoverShards(line, offline, plan, all, [.. chosen.Where(index => all[index].Next is not null).Order()]);
        Report(line, node, all);
        if (plan.Lost is { } lost)
        {
            await placement.GiveUp(lost);       // or the recovered shards would wait for them
            if (record!.Entries.Where(shard => shard.Members.Voters.IsSubsetOf(lost)).ToList() is [_, ..] orphans)
                WriteError(line, $"no host is left of {NamesOf(orphans.Select(one => all[one.Shard]))}. Restore that "
                    + $"on one host: raft restore FILE --group {node.Group} --shards "
                    + string.Join(',', orphans.Select(one => one.Shard + 1)));
        }

        return chosen.All(at => plan.IsDone(all[at], all, picked is not null)) ? ExitCode.Done : ExitCode.NotFound;
    }

    private async Task RecoverShards(
        ParseResult line, OfflineSystem offline, RecoveryPlan plan, List<Survivor> all, List<int> confirmed)
    {
        var progress = new ShardProgress(line, "recovered", confirmed.Count);
        foreach (var (done, index) in confirmed.Index())
        {
            var (shard, outcome) = (all[index], RecoveryFinding.Recovered);
            try
            {
                await offline.NodeOf(shard.Group).Recover(plan, NoteOf(line));
            }
            catch (InvalidDataException refused)
            {
                outcome = new(RecoveryState.Failed, $"is not recovered: {refused.Message}");
                WriteError(line, $"{shard.Group} {outcome.Text}");
            }

            all[index] = shard with { Finding = outcome };
            progress.Report(done + 1);
        }

        if (confirmed is [var first, ..])
            PrintNextSteps(line, offline.Plan, all[first].Next!.Value.Members);
    }

    /// <summary>Reads <c>--without</c>. Returns null if it is not given, and not needed.</summary>
    private static HashSet<NodeId>? LostHosts(string? text, StoppedNode node, RecoveryPlan plan, PlacementStored? set)
    {
        if (set is null)
            return text is null ? null : throw new UsageException(
                $"--without is for a placed set, and {node.Group} is none");
        if (node.Raft.Replicas == 0)
            throw new UsageException(
                $"{node.Group} is placed, but these settings lack autopilot:replicas. If the set has a section of its "
                + "own, name that with --section");
        if (text is null && (plan.HasMembers || plan.Scope == RecoveryScope.SomeShards))
            return null;
        var others = set.Hosts.Select(host => host.Node).Where(host => host != node.Raft.Node).ToList();
        var lost = text?.Split(',', StringSplitOptions.TrimEntries).Select(name => new NodeId(name)).ToHashSet();
        return lost?.IsSubsetOf(others) == true ? lost : throw new UsageException(
            $"{node.Group} is placed, so --without must name which of its other hosts are gone: "
            + string.Join(", ", others));
    }

    private static Survivor Show(ParseResult line, Survivor one)
    {
        var error = line.InvocationConfiguration.Error;
        error.WriteLine($"{one.Group}\tterm {one.End.Term}\tindex {one.End.Index}\t{one.Finding.Text}");
        foreach (var warning in one.Warnings)
            WriteError(line, Terminal.Alarm(error, $"{one.Group}: {warning}"));
        return one;
    }

    /// <summary>Warns and asks. Returns the shards that the operator has picked, or null for all.</summary>
    private HashSet<int>? Confirm(ParseResult line, StoppedNode node, RecoveryPlan plan, List<Survivor> all)
    {
        if (all.FindAll(one => one.Next is not null) is not [{ Next.Members: var members } first, ..] offered)
            return null;
        var (error, isSet) = (line.InvocationConfiguration.Error, plan.Scope != RecoveryScope.Group);
        var voters = isSet ? "a shard's voters" : string.Join(", ", first.Before.Voters);
        error.WriteLine(Terminal.Alarm(error,
            $"""
            THIS CAN LOSE DATA THAT WAS ACKNOWLEDGED{(isSet ? $", in {NamesOf(offered)}" : "")}.
            Entries that only the other nodes have are lost, also committed ones.
            Entries that {node.Name} has in {node.Folder} become committed, also those that were not before.
            Never do this while a majority of {voters} can still elect a leader.
            A node that reports vote-withheld does not count, if a voter that it waits for is gone for good.
            The new members: {OfflineOptions.Describe(members)}.
            """));
        var lost = string.Join(", ", offered.SelectMany(one => one.Before.Members.Keys).Distinct()
            .Where(other => plan.Lost?.Contains(other) ?? other != node.Raft.Node));
        if (lost.Length > 0)
            error.WriteLine(Terminal.Alarm(error, node.IsPlaced()
                ? $"These hosts must not run with their old data where the others cannot reach them: {lost}."
                : $"Never start one of these nodes again with its old data, or there are two clusters: {lost}."));
        var position = offered.Max(one => one.Next!.Value.Position);
        foreach (var warning in NumberingOptions.Warnings(plan.Numbering, position, plan.Now))
            WriteError(line, warning);
        var choice = isSet ? $"{node.Name} to recover all of these, or some numbers such as 1-4,7"
            : $"{node.Name} to continue";
        var typed = line.GetValue(_yes) ? node.Name : OfflineOptions.Ask(line, $"Type {choice}");
        if (typed == node.Name)
            return null;
        return (isSet ? ShardNumbers.Parse(typed, all.Count) : null)
            ?? throw new UsageException($"nothing was changed: type {choice}, or use --yes");
    }

    private void Report(ParseResult line, StoppedNode node, List<Survivor> all)
    {
        var others = all.FindAll(shard => !shard.IsRecovered);
        var shards = all.Select(shard => new JsonObject
        {
            ["group"] = shard.Group,
            ["term"] = shard.End.Term,
            ["lastIndex"] = shard.End.Index,
            ["state"] = shard.Finding.Text,
        });
        Print(line, new() { ["node"] = node.Name, ["shards"] = new JsonArray([.. shards]) },
            $"{all.Count - others.Count} of {all.Count} shards of {node.Group} are recovered on {node.Name}"
            + (others.Count > 0 ? $". Not recovered: {NamesOf(others)}" : ""));
    }

    private static void PrintNextSteps(ParseResult line, StoppedNode node, NewMembers next)
    {
        OfflineOptions.PrintNextSteps(line, node, next);
        if (node.OtherGroups() is [_, ..] others)
            WriteError(line, $"the folder also has {string.Join(", ", others)}. Before you start {node.Name}, "
                + "recover each group that has lost its majority too"
                + (node.IsPlaced() ? "" : ". If one has kept its majority, the other hosts may have its last writes. "
                    + "Then start them with their folders after all, and empty one folder at a time. Before the next "
                    + "one, run the raft add that raft status names, for each group"));
    }

    private void Print(ParseResult line, JsonObject json, string text) =>
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json) ? json.ToJsonString() : text);

    private string NoteOf(ParseResult line) => OfflineOptions.Note("recover", line.GetValue(_note));

    private static string NamesOf(IEnumerable<Survivor> shards) => ShardPlace.Names(shards.Select(one => one.Group));
}
