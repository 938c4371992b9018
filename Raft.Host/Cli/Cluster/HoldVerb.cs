using System.CommandLine;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft hold</c>: stops what a group does by itself, or lets it go on.</summary>
internal sealed class HoldVerb : ClientVerb
{
    private readonly OfflineOptions _offline = new();
    private readonly Option<bool> _release = new("--release") { Description = "End the hold" };

    public HoldVerb()
        : base(
            "hold",
            "Stop the timers, effects, leader services and scheduled backups of a group or a set, or release them. "
                + "Restored data is on hold until you release it. Commands and queries go on.",
            "raft hold --release             # after the restore of a store",
            "raft hold --release --nodes https://shop/raft --group bank",
            "raft hold --nodes https://shop/raft --group bank",
            "raft hold --config appsettings.json --group bank   # a stopped node, such as a copy of a folder")
    {
        Add(_release);
        _offline.AddTo(this, GroupOption);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override Task<int?> Prepare(ParseResult line, CancellationToken cancel) =>
        _offline.AreGiven(line) ? Task.FromResult<int?>(null) : base.Prepare(line, cancel);

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) =>
        _offline.AreGiven(line) ? HoldStopped(line) : ForEachGroup(line, group => Change(line, group, cancel), cancel);

    private async Task<int> Change(ParseResult line, EmbeddedGroup? group, CancellationToken cancel)
    {
        using var cluster = Cluster(line, group);
        var method = line.GetValue(_release) ? HttpMethod.Delete : HttpMethod.Put;
        var answer = From(group, await cluster.Write(method, "/v1/hold", null, null, cancel));
        var name = group?.Name ?? "the store";
        return Report(line, answer, output => output.WriteLine(
            $"{name} is {(answer.Read(AdminJson.Bodies.HoldBody).OnHold ? "on hold" : "released")}"));
    }

    private async Task<int> HoldStopped(ParseResult line)
    {
        if (line.GetValue(_release) || WantsJson(line))
            throw new UsageException("--release and --json are for running nodes: start them, and leave --config out");
        var plan = _offline.Plan(line);
        await using var offline = OfflineSystem.Open(plan);
        List<string> groups = plan.NamesSet()
            ? [.. plan.StoredShards(plan.Group).Select(one => one.Group).OfType<string>()]
            : [plan.Group];
        try
        {
            foreach (var group in groups)
            {
                await offline.NodeOf(group).Hold(OfflineOptions.Note("hold", null));
                line.InvocationConfiguration.Output.WriteLine(
                    $"{(plan.Store is null ? group : "the store")} is on hold on {plan.Name}");
            }
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException($"{plan.Folder}: {refused.Message}");
        }

        WriteError(line, "if the group has other nodes, do the same on each, because any of them may lead");
        return ExitCode.Done;
    }
}
