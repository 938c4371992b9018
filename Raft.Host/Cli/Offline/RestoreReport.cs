using System.Text.Json.Nodes;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>
/// What a restore will do. A wrong folder, name, file or clock does not always show to the command, so it tells the
/// operator all of them before it writes.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Plan">Its plan; for a set, that of the first shard.</param>
internal sealed record RestoreReport(StoppedNode Node, RestorePlan Plan)
{
    private static readonly TimeSpan UsualAge = TimeSpan.FromDays(365), UsualSkew = TimeSpan.FromMinutes(10);

    private BackupOrigin Origin => BackupOrigin.Of(Plan.Backup);

    private long First => Plan.Snapshot.Bootstrap.FirstPosition;

    /// <summary>The plan, one fact on each line.</summary>
    public IEnumerable<string> Lines() => new (string Name, object Value)[]
    {
        ("backup", Plan.Group == Node.Group ? Origin : $"{Plan.Group} is {Origin}"),
        ("folder", Node.Folder),
        ("node", Node.Store is null ? $"{Node.Name} of the group {Node.Group}" : Node.Name),
        ("members", OfflineOptions.Describe(Plan.Members)),
        ("time", Numbering.TextOf(Plan.Now)),
        (Node.Store is null ? "first index" : "first revision", First),
    }.Select(fact => $"{fact.Name + ":",-16}{fact.Value}");

    /// <summary>Adds the same facts to a JSON object, and returns it.</summary>
    public JsonObject AddTo(JsonObject json)
    {
        json.Insert(0, "node", Node.Name);
        json["members"] = new JsonArray([.. Plan.Members.Members.Select(one => JsonValue.Create(one.Node.Value))]);
        json["folder"] = Node.Folder;
        json["time"] = Plan.Now.UtcDateTime;
        json["firstRevision"] = First;
        return VerifyVerb.WithOrigin(Plan.Backup, json);
    }

    /// <summary>What may be a slip, and what the command cannot know.</summary>
    /// <param name="written">The time at which the backup's file was last changed.</param>
    public IEnumerable<string> Warnings(DateTimeOffset written)
    {
        var own = StoredNode.IdOf(Node.Group, Node.Raft.Node);
        if (Node.Stored().Find(one => one.Id != own && one.Kind == StoredKind.Data) is { } other)
            yield return $"the folder has the data of {other.Id}. Make sure that {Node.Name} is the node's name";
        written = Origin.Taken ?? written;
        if (written > Plan.Now + UsualSkew || written < Plan.Now - UsualAge)
            yield return $"the file is from {Numbering.TextOf(written)}. Make sure that it is the right one, and that "
                + "this machine's clock is right";
        if ((Node.Store is null || Node.Raft.HasAutopilot) && Plan.Members is { Members.Count: 1, AwaitedVoters: 0 }
            && Plan.Backup.Snapshot.Configuration.Members.Count > 1)
            yield return "if this is a drill and the node uses Akka.Cluster, make it its own only seed node. With "
                + "production's seeds it joins that cluster, and takes over some of its actors";
        foreach (var warning in NumberingOptions.Warnings(Plan.Numbering, First, Plan.Now))
            yield return warning;
    }
}
