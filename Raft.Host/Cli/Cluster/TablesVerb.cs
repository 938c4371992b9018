using System.CommandLine;
using Raft.Actors.Machines;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft tables</c>: the tables of a state machine, with their indexes and background work.</summary>
internal sealed class TablesVerb : ClientVerb
{
    private readonly Option<string> _drop = new("--drop-index")
    {
        Description = "Drop an index that the running release does not declare",
        HelpName = "NAME",
    };

    private readonly Option<string> _rebuild = new("--rebuild-index")
    {
        Description = "Build an index again. Searches by it, and new values of a unique one, wait meanwhile",
        HelpName = "NAME",
    };

    private readonly Option<string> _accept = new("--accept-fill")
    {
        Description = "Accept the rows of an unfinished fill as they are now, in a group or a whole set",
        HelpName = "PROPERTY",
    };

    private readonly Option<long?> _cancel = new("--cancel-job")
    {
        Description = "End a job of the application. The rows that it has done stay changed",
        HelpName = "NUMBER",
    };

    public TablesVerb()
        : base(
            "tables",
            "List the tables of an application's RaftTableMachine, and the progress of indexes, migrations and jobs.",
            "raft tables --nodes https://shop/raft --group orders",
            "raft tables --nodes https://shop/raft --group orders --drop-index orders:Due")
    {
        Add(_drop);
        Add(_rebuild);
        Add(_accept);
        Add(_cancel);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (drop, rebuild, accept) = (line.GetValue(_drop), line.GetValue(_rebuild), line.GetValue(_accept));
        var job = line.GetValue(_cancel);
        if (new object?[] { drop, rebuild, accept, job }.OfType<object>().Count() > 1)
            throw new UsageException("give only one of --drop-index, --rebuild-index, --accept-fill and --cancel-job");
        if (accept is not null)
            return await AcceptFill(line, accept, cancel);
        if (job < 1)
            throw new UsageException("--cancel-job needs the number of a job, as raft tables shows it");
        if (job is not null)
            return await CancelJob(line, job.Value, cancel);
        if (Set is not null && (drop ?? rebuild) is null && !WantsJson(line))
            return await ListShards(line, Set, cancel);
        using var cluster = Set is null ? MachineGroup(line) : throw NeedsOneGroup(Set);
        if ((drop ?? rebuild) is not { } index)
        {
            var listed = await cluster.Get("/v1/tables", cancel);
            return Report(line, listed, output => Print(listed.Read(MachineJson.Bodies.TablesBody), output));
        }

        var path = $"/v1/indexes/{Uri.EscapeDataString(index)}";
        var done = drop is null
            ? await cluster.Write(HttpMethod.Post, $"{path}/rebuild", null, null, cancel)
            : await cluster.Write(HttpMethod.Delete, path, null, null, cancel);
        return Report(line, done, output =>
            output.WriteLine($"{index} is {(drop is null ? "being built" : "dropped")}"));
    }

    private async Task<int> ListShards(ParseResult line, EmbeddedSet set, CancellationToken cancel)
    {
        using var hosts = Cluster(line);
        var code = ExitCode.Done;
        foreach (var shard in set.Shards)
        {
            line.InvocationConfiguration.Output.WriteLine($"{shard.Group}:");
            var (group, unknown) = await EmbeddedGroup.Find(hosts, set.Roots, shard.Group, cancel);
            using var members = unknown is null ? MachineGroup(line, group) : null;
            var listed = unknown ?? await members!.Get("/v1/tables", cancel);
            code = Math.Max(
                code, Report(line, listed, output => Print(listed.Read(MachineJson.Bodies.TablesBody), output)));
        }

        return code;
    }

    /// <summary>In a set, the number of a job tells its shard.</summary>
    private async Task<int> CancelJob(ParseResult line, long id, CancellationToken cancel)
    {
        var answer = Set is null ? await Cancel(MachineGroup(line)) : await CancelInShard(Set);
        return Report(line, answer, output => output.WriteLine(
            answer.Read(MachineJson.Bodies.JobEndedBody) is var job && job.IsCancelled
                ? $"job {id} is cancelled, and the {job.RowsDone} rows that it has done stay changed"
                : $"job {id} was done already, with {job.RowsDone} rows"));

        async Task<HttpAnswer> Cancel(ClusterClient group)
        {
            using (group)
                return await group.Write(HttpMethod.Delete, $"/v1/jobs/{id}", null, null, cancel);
        }

        async Task<HttpAnswer> CancelInShard(EmbeddedSet set)
        {
            using var hosts = Cluster(line);
            var shard = set.Shards.ElementAt(JobRecords.ShardOf(id, set.Count));
            var (group, unknown) = await EmbeddedGroup.Find(hosts, set.Roots, shard.Group, cancel);
            return unknown ?? await Cancel(MachineGroup(line, group));
        }
    }

    /// <summary>A shard without that fill ignores the request, so an interrupted run can be repeated.</summary>
    private async Task<int> AcceptFill(ParseResult line, string property, CancellationToken cancel)
    {
        var answer = Set is null ? await Accept(MachineGroup(line)) : await AcceptInShards(Set);
        return Report(line, answer, output => output.WriteLine($"{property} is accepted as it is"));

        async Task<HttpAnswer> Accept(ClusterClient group)
        {
            using (group)
            {
                return await group.Write(
                    HttpMethod.Post, $"/v1/fills/{Uri.EscapeDataString(property)}/accept", null, null, cancel);
            }
        }

        async Task<HttpAnswer> AcceptInShards(EmbeddedSet set)
        {
            using var hosts = Cluster(line);
            var last = default(HttpAnswer)!;
            foreach (var shard in set.Shards)
            {
                var (group, unknown) = await EmbeddedGroup.Find(hosts, set.Roots, shard.Group, cancel);
                last = unknown ?? await Accept(MachineGroup(line, group));
                var where = $"{shard.Index} of {set.Count} shards are done, and {shard.Group} is not";
                if (!last.Ok)
                    return last with { Problem = last.Problem with { Detail = $"{where}: {last.Problem.Detail}" } };
            }

            return last;
        }
    }

    private static void Print(TablesBody listed, TextWriter output)
    {
        if (listed.Items.Count == 0)
            output.WriteLine("no tables");
        foreach (var table in listed.Items)
        {
            output.WriteLine(TerminalText.Plain($"{table.Name}: {table.Rows} rows, {table.Bytes} bytes"));
            foreach (var work in table.Indexes.Select(one => one with { Name = $"index {one.Name}" })
                .Concat(table.Work))
            {
                var progress = work.RowsDone is { } rows ? $", {rows} rows done" : "";
                output.WriteLine($"  {TerminalText.Plain($"{work.Name}  {work.State}{progress}")}");
                foreach (var problem in work.Problems)
                    output.WriteLine($"    {TerminalText.Plain(problem)}");
            }
        }
    }
}
