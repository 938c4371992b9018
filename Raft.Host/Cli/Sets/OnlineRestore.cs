using System.CommandLine;
using System.Net;
using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft restore --nodes</c>: sends the backup of one shard to a running host, which restores it.</summary>
internal sealed class OnlineRestore
{
    private readonly Option<string?> _nodes = new("--nodes")
    {
        Description = "Restore only the shard of --group, while its hosts run: the address of their MapRaft",
        HelpName = "URL,URL…",
    };

    private readonly Option<string?> _without = new("--without")
    {
        Description = "With --nodes: members of the shard that are gone for good",
        HelpName = "NODE,…",
    };

    private readonly Option<bool> _again = new("--again")
    {
        Description = "With --nodes: also if the shard has been restored or recovered since the backup was taken",
    };

    private readonly Option<string?> _defaultsFrom = new("--defaults-from")
    {
        Description = "With --nodes: the shard whose tables have the right defaults, or 'release', if they disagree",
        HelpName = "SHARD",
    };

    private readonly Option<string> _timeout = new("--timeout")
    {
        Description = "With --nodes: time limit for the whole restore",
        HelpName = "TIME",
        DefaultValueFactory = _ => "10m",
    };

    private readonly Option<bool> _yes = new("--yes") { Description = "With --nodes: do not ask for confirmation" };
    private readonly AccessOptions _access = new();

    public void AddTo(Verb verb)
    {
        foreach (var option in new Option[] { _nodes, _without, _again, _defaultsFrom, _timeout, _yes })
            verb.Add(option);
        _access.AddTo(verb);
    }

    /// <summary>Whether the command line names running hosts. RAFT_NODES does not count: it is always set.</summary>
    public bool IsAsked(ParseResult line) => line.GetValue(_nodes) is not null;

    /// <summary>Restores a shard, prints the result, and returns the exit code.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="group">The value of <c>--group</c>.</param>
    /// <param name="backup">The backup, which is checked.</param>
    /// <param name="history">The history that the operator has named for it, or null.</param>
    /// <param name="isDry">Whether the hosts only check what they can.</param>
    /// <param name="isJson">Whether to print the response as it is.</param>
    public async Task<int> Run(ParseResult line, string? group, Backup backup, string? history, bool isDry, bool isJson)
    {
        if (!Actors.Protocol.NodeId.IsValid(group) || ShardPlace.Of(group) is null)
            throw new UsageException(NeedsShard(null));
        if (backup is { Group: null, Snapshot.Shards: > 0 })
            Verb.WriteError(line, $"the backup does not name its group, so make sure that it is one of {group}");
        var roots = ClientVerb.NodesOf(line.GetValue(_nodes));
        using var client = new ClusterClient(roots, ClientVerb.TimeoutOf(line.GetValue(_timeout)!), _access.Read(line))
        {
            IsEmbedded = true,
            MaxRequestTimeout = GroupSite.LongestTask,
        };
        if (await EmbeddedGroup.Find(client, roots, group!, default) is (_, { } unknown))
            return Fail(line, unknown);
        // Only the hosts know what the restore would discard, so the confirmation needs a dry run.
        var asks = !isDry && !line.GetValue(_yes);
        var answer = await Send(isDry || asks);
        if (!answer.Ok)
        {
            Verb.WriteError(line, $"the backup is {BackupOrigin.Of(backup.Snapshot)}");
            return Fail(line, answer);
        }

        var plan = answer.Read(SetJson.Bodies.RestoredShardBody);
        Describe(line, plan, backup);
        if (asks)
        {
            if (OfflineOptions.Ask(line, $"Type {group} to continue") != group)
                throw new UsageException($"nothing was changed: type {group}, or use --yes");
            // The operator has seen the warning.
            history ??= plan.Warning is null ? null : BackupOrigin.Of(backup.Snapshot).HistoryOrUnknown;
            answer = await Send(onlyChecks: false);
        }

        return answer.Ok ? Report(line, answer, isJson) : Fail(line, answer);

        async Task<HttpAnswer> Send(bool onlyChecks)
        {
            var path = $"/groups/{group}/v1/restore?dryRun={(onlyChecks ? "true" : "false")}"
                + (line.GetValue(_again) ? "&again=true" : "")
                + (history is null ? "" : $"&history={Uri.EscapeDataString(history)}")
                + (line.GetValue(_defaultsFrom) is { } right ? $"&defaultsFrom={Uri.EscapeDataString(right)}" : "")
                + (line.GetValue(_without) is { } gone ? $"&without={Uri.EscapeDataString(gone)}" : "");
            HttpAnswer last = null!;
            foreach (var root in roots)
            {
                // Only a host that has certainly not begun leaves the restore to the next one.
                last = await client.Ask(root, HttpMethod.Post, path, new Upload(backup), default);
                if (last.Problem.Outcome != "notCommitted" && last.Status != HttpStatusCode.NotFound)
                    break;
            }

            return last;
        }
    }

    /// <summary>The refusal of a <c>--group</c> that is no shard.</summary>
    public static string NeedsShard(string? set) =>
        $"--nodes restores one shard while the others serve, so name it, as in --group {set ?? "bank"}-1. To restore "
        + "anything else, stop its nodes, and use --config in place of --nodes";

    /// <summary>The last step of any restore.</summary>
    /// <param name="group">The group, shard or set; null for the store.</param>
    public static string HoldOf(string? group) =>
        "the restored data is on hold, and runs no timer, effect, job, leader service or scheduled backup. Unless "
        + "this is a drill, release it when it serves: "
        + $"raft hold --release{(group is null ? "" : $" --group {group}")}";

    private static int Fail(ParseResult line, HttpAnswer answer)
    {
        Verb.WriteError(line, (answer.Problem.Outcome == "unknown" ? "outcome unknown: " : "") + answer.Problem.Detail);
        return answer is { Status: HttpStatusCode.Conflict, IsForeign: false }
            ? ExitCode.Usage
            : ClientVerb.CodeOf(answer);
    }

    private static int Report(ParseResult line, HttpAnswer answer, bool isJson)
    {
        var done = answer.Read(SetJson.Bodies.RestoredShardBody);
        line.InvocationConfiguration.Output.WriteLine(isJson
            ? Encoding.UTF8.GetString(answer.Body)
            : $"{done.Name} {(done.SetAside is null ? "would hold" : "holds")} everything up to {done.Index}, on "
                + string.Join(", ", done.Members));
        Verb.WriteError(line, done.SetAside is null ? "nothing was changed (--dry-run)" : HoldOf(done.Name));
        foreach (var (node, folder) in done.SetAside ?? new Dictionary<string, string>())
            Verb.WriteError(line, $"the former data of {node} is in {folder}. Delete it when you no longer need it");
        return ExitCode.Done;
    }

    private static void Describe(ParseResult line, RestoredShardBody plan, Backup backup)
    {
        var error = line.InvocationConfiguration.Error;
        if (plan.Warning is { } warning)
            Verb.WriteError(line, Terminal.Alarm(error, warning));
        Verb.WriteError(line, $"the backup is {BackupOrigin.Of(backup.Snapshot)}");
        var discarded = plan.DiscardedEntries switch
        {
            null => "all later entries",
            1 => "1 entry",
            var count => $"{count} entries",
        };
        Verb.WriteError(line, Terminal.Alarm(
            error,
            $"the restore stops {plan.Name} on all its members, takes it back to index {plan.Index}, and discards "
            + $"{discarded}. The timers and effects that were pending in the backup run again after its release"));
        if (plan.Note is { } note)
            Verb.WriteError(line, note);
    }

    /// <summary>A backup as the body of a request. It can be sent again.</summary>
    private sealed class Upload(Backup backup) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            backup.WriteTo(stream);

        protected override bool TryComputeLength(out long length)
        {
            length = backup.Length;
            return true;
        }
    }
}
