using System.CommandLine;
using System.Text.Json.Nodes;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft move</c>: new addresses for the nodes of a stopped cluster.</summary>
internal sealed class MoveVerb : Verb
{
    private readonly OfflineOptions _offline = new();

    private readonly Option<string?> _members = new("--members")
    {
        Description = "The new addresses (default: raft.members). Members without a new one keep theirs",
        HelpName = "NODE=ADDRESS,…",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print the result in JSON" };

    public MoveVerb()
        : base(
            "move",
            "Give the nodes of a stopped cluster new addresses. They keep their data and their membership. Do it on "
                + "every node before you start one. While the cluster runs, use raft add instead.",
            "raft move --config hocon/node-1.conf --data data        # the addresses in raft.members are new",
            "raft move --config hocon/node-1.conf --data data --members node-2=127.0.0.1:9012")
    {
        _offline.AddTo(this);
        Add(_members);
        Add(_json);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var plan = _offline.Plan(line);
        await using var offline = OfflineSystem.Open(plan);
        var named = line.GetValue(_members) is { } text ? OfflineOptions.Members(text) : null;
        // A host without any replica has only the number of shards.
        var count = plan.Store is not null || plan.HasData() ? 0 : await offline.Node.CountOf(plan.Group);
        var isSet = count > 0 || plan.NamesSet();
        var replicas = isSet
            ? await ShardsOf(offline, count)
            : [new(offline.Node, await offline.Read(_ => { }))];
        var known = replicas.SelectMany(one => one.Members).Distinct().ToList();
        var valid = isSet ? [.. known.Union(await HostsOf(offline)).Order()] : known;
        if ((isSet || valid.Count > 0) && named?.FirstOrDefault(member => !valid.Contains(member.Node)) is { } unknown)
            throw new UsageException($"{unknown.Node} is not a member. The members are {string.Join(", ", valid)}");
        IReadOnlyList<Member> wanted = named ?? [.. plan.Raft.ListedMembers.Members.Values];
        var moved = await Move(replicas, wanted);
        line.InvocationConfiguration.Output.WriteLine(line.GetValue(_json)
            ? new JsonObject
            {
                ["node"] = plan.Name,
                ["members"] = new JsonObject(moved.Select(member =>
                    KeyValuePair.Create<string, JsonNode?>(member.Node.Value, member.Address))),
            }.ToJsonString()
            : moved.Count == 0 ? $"{plan.Name} has no replica of {plan.Group}, so its folder needs no change"
            : $"{plan.Name} finds the members at "
                + string.Join(", ", moved.Select(member => $"{member.Node}={member.Address}")));
        if (named is null && known.Except(wanted.Select(one => one.Node)).ToList() is [_, ..] unlisted)
            WriteError(
                line,
                $"the addresses of {string.Join(", ", unlisted)} have not changed, because raft.members does not "
                + "list them. If they have moved too, repeat the command with --members");
        if (moved.Count > 1)
            WriteError(line, "do the same on every other node before you start one");
        return ExitCode.Done;
    }

    /// <summary>The nodes of a set that have stored any addresses.</summary>
    private static async Task<List<StoredMembers>> ShardsOf(OfflineSystem offline, int count)
    {
        var withData = offline.Plan.StoredShards(offline.Plan.Group).Select(one => one.Group).OfType<string>().ToList();
        List<StoredMembers> replicas = [];
        foreach (var shard in withData.Union(ShardPlace.All(offline.Plan.Group, count).Select(one => one.Group)))
        {
            var node = offline.NodeOf(shard);
            var report = await node.Read(_ => { });
            // Data that is damaged, or under another node's name, is included so that the move refuses it.
            if (report is { Damage: null, Ledger.Bootstrap: not null }
                ? !report.Ledger.Configuration.Members.IsEmpty
                : withData.Contains(shard))
                replicas.Add(new(node, report));
        }

        return replicas;
    }

    /// <summary>The hosts of a set, including those that share no shard with this one.</summary>
    private static async Task<IEnumerable<NodeId>> HostsOf(OfflineSystem offline)
    {
        var placed = (await offline.Node.PlacementOf(offline.Plan.Group).Read())?.Hosts ?? [];
        return placed.Select(host => host.Node).Concat(offline.Plan.Raft.ListedMembers.Members.Keys);
    }

    /// <summary>Returns all members afterwards. The list may have nodes that a replica does not know.</summary>
    private static async Task<List<Member>> Move(List<StoredMembers> replicas, IReadOnlyList<Member> wanted)
    {
        List<Member> moved = [];
        try
        {
            foreach (var (node, known) in replicas)
            {
                var report = await node.Move(
                    [.. wanted.Where(member => known.Contains(member.Node))], OfflineOptions.Note("move", null));
                moved.AddRange(report.Ledger.Configuration.Members.Values);
            }
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException(refused.Message);
        }

        return [.. moved.DistinctBy(member => member.Node)];
    }

    private sealed record StoredMembers(OfflineNode Node, List<NodeId> Members)
    {
        public StoredMembers(OfflineNode node, JournalReport report)
            : this(node, RecoveryEvents.MembersOf(report.Ledger, report.Damage is null ? node.LoadMark() : null))
        {
        }
    }
}
