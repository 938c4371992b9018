using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>
/// <c>raft recover</c> for a set. The survivor may be behind in some shards, or lack them, so this lists what it has of
/// each, and changes only the shards that the operator confirms.
/// </summary>
/// <param name="line">The command line.</param>
/// <param name="offline">The survivor's folder. Its group is the name of the set.</param>
/// <param name="prepare">Returns the new members and positions for a shard's data, or refuses it.</param>
/// <param name="hasMembers">Whether the command line names the members, so that they do not depend on the data.</param>
internal sealed class SetRecovery(
    ParseResult line, OfflineSystem offline, Func<Ledger, (NewMembers Members, Numbering Numbering)> prepare,
    bool hasMembers)
{
    private const string Recovered = "recovered", Recoverable = "can be recovered", Removed = "was removed";

    private const string Intact = "keeps its majority", Elsewhere = "has no data here";

    /// <summary>For a placed set: the hosts that are gone, or null if the operator has named none.</summary>
    public LostHosts? Lost { get; init; }

    private StoppedNode Plan => offline.Plan;

    private string AboutTheOthers => Lost is null
        ? "Never start one of these nodes again with its old data"
        : "These hosts must not run with their old data where the others cannot reach them";

    private TextWriter Error => line.InvocationConfiguration.Error;

    /// <summary>The positions, from 0, of a list of shards such as <c>1-4,7</c>; null if it is no such list.</summary>
    public static HashSet<int>? Parse(string? text, int count)
    {
        HashSet<int> chosen = [];
        foreach (var ends in (text ?? "").Split(',').Select(range => range.Split('-').Select(NumberIn).ToList()))
        {
            if (ends is not ([_] or [_, _]) || ends[0] < 1 || ends[0] > ends[^1] || ends[^1] > count)
                return null;
            chosen.UnionWith(Enumerable.Range(ends[0] - 1, ends[^1] - ends[0] + 1));
        }

        return chosen;

        static int NumberIn(string text) =>
            int.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Recovers the shards. The exit code is 1 if one that was asked for cannot be recovered here.</summary>
    /// <param name="only">The value of <c>--shards</c>, or null for all.</param>
    /// <param name="isSure">Whether not to ask.</param>
    /// <param name="note">What the journals store with the change.</param>
    /// <param name="isJson">Whether to print the result in JSON.</param>
    public async Task<int> Run(string? only, bool isSure, string note, bool isJson)
    {
        if (await offline.Node.CountOf(Plan.Group) is not (> 0 and var count))
            throw new UsageException(
                $"{Plan.Folder} has shards of {Plan.Group}, but not their number under the name {Plan.Name}. Check the "
                + $"node's name, or recover each shard, as in --group {Plan.Group}-1");
        var chosen = Parse(only ?? $"1-{count}", count)
            ?? throw new UsageException($"--shards {only}: must be numbers from 1 to {count}, such as 1-4,7");
        List<Survivor> all = [];
        foreach (var place in ShardPlace.All(Plan.Group, count))
            all.Add(await Read(place, chosen.Contains(place.Index), isNamed: only is not null));
        HashSet<int>? typed = null;
        if (all.Find(shard => shard.Next is not null) is { Next.Members: var members })
        {
            Warn(all.FindAll(shard => shard.Next is not null), members);
            typed = isSure ? null : Confirm(count);
            chosen.IntersectWith(typed ?? chosen);
            await Recover(all.FindAll(shard => shard.Next is not null && chosen.Contains(shard.Place.Index)), note);
            OfflineOptions.AfterRecovery(line, Plan, members);
        }

        Report(all, isJson);
        // Other hosts recover the shards that they have.
        if (Lost is not null)
        {
            await Lost.GiveUp();
            Lost.ReportOrphans(line);
            chosen.RemoveWhere(index => all[index].State is Intact or Elsewhere or Removed);
        }

        // A shard that has moved to other hosts is no failure, unless the operator has asked for it.
        if (typed is null && all.Exists(shard => shard.State == Recovered))
            chosen.RemoveWhere(index => all[index].State == Removed);
        return chosen.All(index => all[index].State == Recovered) ? ExitCode.Done : ExitCode.NotFound;
    }

    private async Task<Survivor> Read(ShardPlace place, bool isChosen, bool isNamed)
    {
        var node = offline.NodeOf(place.Group);
        var report = await node.Read(_ => { });
        var (ledger, log) = (report.Ledger, report.Ledger.Log);
        var removal = report.Damage is null && log.LastIndex > 0
            ? RecoveryEvents.RemovalOf(ledger.Configuration, Plan.Raft.Node)
            : null;
        var hasLeft = removal is not null && !(isChosen && isNamed);
        var state = hasLeft ? Removed : StateOf(place, node, report, isChosen);
        var (term, index) = RecoveryEvents.EndOfWrites(ledger);
        await Error.WriteLineAsync($"{place.Group}\tterm {term}\tindex {index}\t{state}");
        if (removal is not null && isChosen)
            Verb.WriteError(line, Terminal.Alarm(Error, $"{place.Group}: {removal}. " + (hasLeft
                ? $"It is left alone. Only if they are all lost, recover it with --shards {place.Index + 1}"
                : "Go on only if they are all lost")));
        var members = ledger.Configuration.Members.Keys.Select(one => one.Value);
        return new Survivor(place, term, index, [.. members])
        {
            State = state,
            Next = isChosen && state == Recoverable ? prepare(ledger) : null,
        };
    }

    private string StateOf(ShardPlace place, OfflineNode node, JournalReport report, bool isChosen)
    {
        var ledger = report.Ledger;
        if (report.Damage is { } damage)
            return $"cannot be read: {damage}";
        if (ledger.Log.LastIndex == 0)
            return Elsewhere;
        if (Lost?.LeaveMajority(ledger.Configuration) == true && !RecoveryEvents.EndsWithRecovery(ledger))
            return Intact;
        if (node.OutvotedAt(ledger) is > 0 and var index)
            return $"differs from the majority at index {index}. If it is right, use --group {place.Group}";
        if (node.LostEntries(ledger) is { } lost)
            return $"{lost}. If there is none, use --group {place.Group}";
        return RecoveryEvents.EndsWithRecovery(ledger) && (!isChosen || IsAsAsked(ledger)) ? Recovered : Recoverable;
    }

    /// <summary>Whether an earlier run has done what this one would do. Otherwise this one corrects it.</summary>
    private bool IsAsAsked(Ledger recovered)
    {
        var (stored, (next, numbering)) = (recovered.Configuration, prepare(recovered));
        // With one replica, the log does not show whether the earlier run had --alone.
        if (next.IsAlone && recovered.Bootstrap!.IsPlaced)
            return false;
        // Autopilot's number comes from the voters before the recovery, and only one of them is left in this log.
        return (hasMembers ? stored.AwaitedVoters == next.AwaitedVoters : stored.AwaitedVoters >= next.AwaitedVoters)
            && stored.Base.Position >= numbering.Least
            && stored.Members.Values.Select(one => (one.Node, one.Address)).ToHashSet()
                .SetEquals(next.Members.Select(one => (one.Node, one.Address)));
    }

    private void Warn(List<Survivor> shards, NewMembers members) => Error.WriteLine(Terminal.Alarm(Error,
        $"""
        THIS CAN LOSE DATA THAT WAS ACKNOWLEDGED, in {NamesOf(shards)}.
        Each continues with the log that {Plan.Name} has in {Plan.Folder}, as listed above.
        Entries that only the other nodes have are lost, also committed ones.
        Never do this for a shard while a majority of its voters can start again.
        {AboutTheOthers}: {string.Join(
            ", ", shards.SelectMany(shard => shard.Members).Distinct().Where(IsLost))}.
        The new members: {OfflineOptions.Describe(members)}.
        """));

    private bool IsLost(string node) => Lost?.Has(node) ?? node != Plan.Name;

    /// <summary>The shards that the operator has typed, or null for all that were offered.</summary>
    private HashSet<int>? Confirm(int count) =>
        OfflineOptions.Ask(line, $"Type {Plan.Name} to recover all of these, or some numbers such as 1-4,7") switch
        {
            var typed when typed == Plan.Name => null,
            var typed => Parse(typed, count)
                ?? throw new UsageException($"nothing was changed: type {Plan.Name} or numbers, or use --yes"),
        };

    private async Task Recover(List<Survivor> shards, string note)
    {
        var progress = new ShardProgress(line, Recovered, shards.Count);
        foreach (var (done, shard) in shards.Index())
        {
            var (members, numbering) = shard.Next!.Value;
            try
            {
                await offline.NodeOf(shard.Place.Group).Recover(_ => members, note, numbering);
                shard.State = Recovered;
            }
            catch (InvalidDataException refused)
            {
                shard.State = $"is not recovered: {refused.Message}";
                Verb.WriteError(line, $"{shard.Place.Group} {shard.State}");
            }

            progress.Report(done + 1);
        }
    }

    private void Report(List<Survivor> all, bool isJson)
    {
        var others = all.FindAll(shard => shard.State != Recovered);
        var shards = all.Select(shard => new JsonObject
        {
            ["group"] = shard.Place.Group,
            ["term"] = shard.Term,
            ["lastIndex"] = shard.LastIndex,
            ["state"] = shard.State,
        });
        line.InvocationConfiguration.Output.WriteLine(isJson
            ? new JsonObject { ["node"] = Plan.Name, ["shards"] = new JsonArray([.. shards]) }.ToJsonString()
            : $"{all.Count - others.Count} of {all.Count} shards of {Plan.Group} are recovered on {Plan.Name}"
                + (others.Count > 0 ? $". Not recovered: {NamesOf(others)}" : ""));
    }

    private static string NamesOf(List<Survivor> shards) => ShardPlace.Names(shards.Select(shard => shard.Place.Group));

    /// <summary>What the survivor has of a shard. It keeps no log, because there may be a thousand.</summary>
    private sealed record Survivor(ShardPlace Place, long Term, long LastIndex, IReadOnlyList<string> Members)
    {
        public required string State { get; set; }

        /// <summary>How it would continue; null if it is not offered.</summary>
        public (NewMembers Members, Numbering Numbering)? Next { get; init; }
    }
}
