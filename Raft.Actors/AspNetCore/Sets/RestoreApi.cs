using Akka.Event;
using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;

namespace Raft.AspNetCore;

/// <summary>Restores one shard from the body of a request: its own backup, or that of its set.</summary>
internal static class RestoreApi
{
    public const string Route = "/v1/restore";

    private const long MostBytes = 1L << 40;

    private static readonly RequestReader Slow = new(TimeSpan.FromMinutes(1), GroupSite.LongestTask);

    public static async Task Serve(GroupSite site, HttpContext context)
    {
        if (await Slow.Timeout(context, "dryRun", "again", "without", "defaultsFrom", "history") is not { } timeout)
            return;
        var (shard, target) = (site.Group, RequestReader.Target(context));
        var (without, again) = (target["without"]?.Split(',') ?? [], target["again"] == "true");
        if (shard.Link.Shard is null)
            await Problems.BadRequest(context, $"The group {shard.Name} is no shard. Stop it, and restore it then.");
        else if (!IsFlag(target["dryRun"]) || !IsFlag(target["again"]) || !without.All(NodeId.IsValid))
            await Problems.BadRequest(context, "dryRun and again must be true or false, and without a list of nodes.");
        else if (context.Request.ContentLength is not (> 0 and <= MostBytes))
            await Problems.BadRequest(context, "The body must be a backup of at most 1 TiB, with a Content-Length.");
        else if (shard is { Placed: null, Link.Members: { Members.IsEmpty: false } known } && !known.IsVoter(site.Self))
            await SetsApi.NoReplica(context, $"{shard.Name} with a vote");
        else
            await Restore(shard, context, Asked(), timeout);

        ShardRestore Asked() =>
            new(shard, [.. without.Select(name => new NodeId(name))], again) { DefaultsFrom = target["defaultsFrom"] };
    }

    private static bool IsFlag(string? value) => value is null or "true" or "false";

    private static async Task Restore(RaftGroup shard, HttpContext context, ShardRestore restore, TimeSpan timeout)
    {
        var hasBegun = false;
        var warning = "";
        try
        {
            await using var file = await Receive(shard, context);
            using var backup = Open(file, shard.Name);
            var plan = await restore.Plan(backup);
            var note = restore.NoteOn(backup);
            var origin = BackupOrigin.Of(backup.Snapshot);
            var loss = RestoreLoss.Of(shard.Name, backup.Snapshot, plan.Latest);
            warning = loss.Warning is null ? "" : $"{loss.Warning} ";
            var asked = RequestReader.Target(context);
            if (asked["dryRun"] != "true" && loss.RefusalOf(origin, asked["history"]) is { } refusal)
                throw new InvalidDataException(refusal);
            hasBegun = asked["dryRun"] != "true";
            if (hasBegun)
                shard.System.Log.Warning(
                    "{0}An operator restores shard {1} from a backup {2}. Discarded entries: {3}",
                    warning, shard.Name, origin, loss.Entries);
            // A client that leaves must not leave the shard stopped, so nothing cancels this.
            var done = hasBegun ? await restore.Run(backup, plan, timeout) : null;
            await context.Response.WriteAsJsonAsync(
                new RestoredShardBody(
                    shard.Name, backup.Index, shard.Settings.Node.Value,
                    [.. plan.Members.Select(one => one.Node.Value)],
                    done?.ToDictionary(one => one.Key.Value, one => one.Value), note)
                {
                    Warning = loss.Warning,
                    History = origin.History,
                    Taken = origin.Taken?.UtcDateTime,
                    DiscardedEntries = loss.Entries,
                },
                SetJson.Bodies.RestoredShardBody);
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            await (hasBegun && failure is not InvalidDataException
                ? Problems.Write(context, Problems.Unavailable("Not complete", warning + failure.Message, "unknown"))
                : Problems.Conflict(context, $"Nothing was changed: {failure.Message}."));
        }
    }

    private static Backup Open(Stream file, string shard)
    {
        if (!SetBackup.Begins(file))
            return Backup.Open(file);
        var set = SetBackup.Open(file);
        return set.Read(set.Find(shard) ?? throw new InvalidDataException($"the backup of {set.Name} lacks {shard}"));
    }

    /// <summary>Stores the body beside the data, because the temporary folder of a container may be memory.</summary>
    private static async Task<FileStream> Receive(RaftGroup shard, HttpContext context)
    {
        RequestReader.LiftBodyLimit(context, MostBytes);
        var folder = StoredNodes.Of(shard.System.Settings.Config, shard.Settings)?.Folder ?? Path.GetTempPath();
        var file = OwnFile.Nameless(folder);
        try
        {
            await context.Request.Body.CopyToAsync(file, context.RequestAborted);
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }
}
