using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>
/// What a restore will do. A wrong folder, name, file or clock does not always show to the command, so it tells the
/// operator all of them before it writes.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Members">The members of the new cluster.</param>
/// <param name="Backup">The record of the backup.</param>
/// <param name="Now">The time of the restore.</param>
/// <param name="Numbering">Chooses the first position.</param>
/// <param name="Label">The time of <c>--at</c>, or null.</param>
internal sealed record RestorePlan(
    StoppedNode Node, NewMembers Members, LedgerSnapshot Backup, DateTimeOffset Now, Numbering Numbering,
    DateTimeOffset? Label)
{
    private static readonly TimeSpan UsualAge = TimeSpan.FromDays(365), UsualSkew = TimeSpan.FromMinutes(10);

    /// <summary>The snapshot that the node starts with.</summary>
    public LedgerSnapshot Snapshot { get; } =
        RecoveryEvents.Restore(Backup, OfflineNode.NewDisk(Node.Raft), Members, Now, Label, Numbering);

    private long First => Snapshot.Snapshot.Configuration.Base.Jump;

    /// <summary>The plan, one fact on each line.</summary>
    public IEnumerable<string> Lines() => new (string Name, object Value)[]
    {
        ("folder", Node.Folder),
        ("node", Node.Store is null ? $"{Node.Name} of the group {Node.Group}" : Node.Name),
        ("members", OfflineOptions.Describe(Members)),
        ("time", Numbering.TextOf(Now)),
        (Node.Store is null ? "first index" : "first revision", First),
    }.Select(fact => $"{fact.Name + ":",-16}{fact.Value}");

    /// <summary>The plan as JSON.</summary>
    /// <param name="index">The last index of the backup, or the revision of etcd.</param>
    public JsonObject ToJson(long index) => new()
    {
        ["node"] = Node.Name,
        ["index"] = index,
        ["members"] = new JsonArray([.. Members.Members.Select(member => JsonValue.Create(member.Node.Value))]),
        ["folder"] = Node.Folder,
        ["time"] = Now.UtcDateTime,
        ["firstRevision"] = First,
    };

    /// <summary>The plan of a set, as JSON. This is the plan of its first shard.</summary>
    public JsonObject ToJson(SetBackup set)
    {
        var json = ToJson(0);
        json.Remove("index");
        (json["group"], json["shards"]) = (set.Name, set.Parts.Count);
        return json;
    }

    /// <summary>What may be a slip, and what the command cannot know.</summary>
    /// <param name="written">The time at which the backup's file was last changed.</param>
    public IEnumerable<string> Warnings(DateTimeOffset written)
    {
        var own = StoredNode.IdOf(Node.Group, Node.Raft.Node);
        if (Node.Stored().Find(one => one.Id != own && one.Kind == StoredKind.Data) is { } other)
            yield return $"the folder has the data of {other.Id}. Make sure that {Node.Name} is the node's name";
        if (written > Now + UsualSkew || written < Now - UsualAge)
            yield return $"the file is from {Numbering.TextOf(written)}. Make sure that it is the right one, and that "
                + "this machine's clock is right";
        if (Node.Store is null && Snapshot.Snapshot.Configuration.LibraryLevel >= FeatureLevel.Jumps
            && Backup.Snapshot.Configuration.LibraryLevel < FeatureLevel.Jumps)
            yield return "the restored data needs RaftAkka 0.5.0 or later. For an application with an earlier version, "
                + "use the raft command of that version";
        if ((Node.Store is null || Node.Raft.HasAutopilot) && Members is { Members.Count: 1, AwaitedVoters: 0 }
            && Backup.Snapshot.Configuration.Members.Count > 1)
            yield return "if this is a drill and the node uses Akka.Cluster, make it its own only seed node. With "
                + "production's seeds it joins that cluster, and takes over some of its actors";
        foreach (var warning in NumberingOptions.Warnings(Numbering, First, Now))
            yield return warning;
    }
}
