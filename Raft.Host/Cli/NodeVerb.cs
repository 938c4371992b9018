using System.CommandLine;
using System.Net;
using Raft.Actors.Driver;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft node</c>: one node, until a signal stops it.</summary>
internal sealed class NodeVerb : Verb
{
    private readonly Option<string[]> _config = new("--config")
    {
        Description = "The node's HOCON file; may be repeated, and a later file overrides an earlier one",
        HelpName = "FILE",
        Required = true,
    };

    private readonly Option<string[]> _set = new("--set")
    {
        Description = "One setting, which overrides the files; may be repeated",
        HelpName = "KEY=VALUE",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "The folder that holds the nodes' folders, such as DIR/node-1 (default: data)",
        HelpName = "DIR",
    };

    private readonly Option<bool> _check = new("--check")
    {
        Description = "Check the configuration and exit; changes nothing",
    };

    private readonly Option<bool> _join = new("--join")
    {
        Description = "With an empty data folder: wait until raft add adds this node (raft.join = on)",
    };

    private readonly Option<bool> _json = new("--json")
    {
        Description = "Log one JSON object a line (raft.host.log.format = json)",
    };

    private readonly Option<bool> _stopWithParent = new("--stop-with-parent")
    {
        Description = "Stop when standard input ends",
        Hidden = true,
    };

    public NodeVerb()
        : base(
            "node",
            "Run one node, until Ctrl-C or SIGTERM.",
            "raft node --config hocon/node-1.conf",
            "raft node --config hocon/node-1.conf --data /var/lib/raft",
            "raft node --config hocon/node-1.conf --config hocon/five.conf   # as one of five",
            "raft node --config hocon/node-4.conf --join     # then, anywhere: raft add node-4 127.0.0.1:9004",
            "raft node --config hocon/node-1.conf --set raft.heartbeat-interval=50ms")
    {
        foreach (var option in new Option[] { _config, _set, _data, _join, _check, _json, _stopWithParent })
            Add(option);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        try
        {
            return await RunNode(line);
        }
        catch (UsageException passing) when (passing.CanPass)
        {
            // A service manager starts the node again, and does not after ExitCode.Usage.
            WriteError(line, passing.Message);
            return ExitCode.Unavailable;
        }
    }

    private async Task<int> RunNode(ParseResult line)
    {
        var plan = NodePlan.Make(
            line.GetValue(_config)!, Settings(line), line.GetValue(_data), CourseSettings.Create);
        var log = new NodeLog(line.InvocationConfiguration.Output, plan.Host.Log, plan.Host.Node);
        foreach (var warning in IgnoredSettings.Warnings(plan.Source.Config, plan.Security?.Peers is not null))
            log.Line(LogEventId.NoEffect, warning);
        foreach (var warning in plan.Warnings)
            log.Line(LogEventId.LessSecure, warning);
        if (line.GetValue(_check))
        {
            await CheckData(plan, log);
            if (StoppedNode.Of(plan).Veto() is { } veto)
                log.Line(LogEventId.AkkaWarning, $"{plan.Host.Node} would found no cluster: {veto}");
            var http = plan.Host.Http;
            log.Line(LogEventId.CouldStart,
                $"{plan.Host.Node} could start: clients on {new IPEndPoint(http.Address, http.Port)}, "
                    + $"peers on {ListenAddresses.Describe(plan.Host)}, data in {plan.Host.DataFolder}");
            return ExitCode.Done;
        }

        using var stop = new StopSignals();
        if (line.GetValue(_stopWithParent))
            stop.StopWithParent();
        return await NodeProcess.Run(plan, log, message => WriteError(line, message), stop.Token);
    }

    // A new node has no data: it creates its journal at the first start.
    private static async Task CheckData(NodePlan plan, NodeLog log)
    {
        if (!File.Exists(Path.Combine(plan.Host.DataFolder, "journal.db")))
            return;
        // SQLite would fail too, and that would look like damage.
        if (DataFolder.Shortage(plan.Host.DataFolder) is { Length: > 0 } full)
            throw new UsageException($"{plan.Host.Node} could not start{full}") { CanPass = true };
        await using var offline = OfflineSystem.Open(StoppedNode.Of(plan));
        try
        {
            offline.Node.RequireOwnJournal();
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException(refused.Message);
        }

        var report = await offline.Node.Read(_ => { });
        if (report.Damage is not null)
            throw new UsageException($"{plan.Host.DataFolder}: {LogVerb.Damage(report)}");
        if (report.Ledger.Bootstrap is { } bootstrap && bootstrap.ClusterId != plan.Raft.ClusterId)
            throw new UsageException(
                $"{plan.Host.DataFolder}: belongs to cluster {bootstrap.ClusterId}, and raft.cluster-id is "
                + $"{plan.Raft.ClusterId}: use another data folder (--data DIR)");
        if (MemberListCheck.Warning(plan.Raft, report.Ledger.Configuration) is { } difference)
            log.Line(LogEventId.AkkaWarning, difference, ("source", nameof(MemberListCheck)));
    }

    private List<string> Settings(ParseResult line)
    {
        var settings = line.GetValue(_set)!.ToList();
        if (line.GetValue(_join))
            settings.Add("raft.join=on");
        if (line.GetValue(_json))
            settings.Add("raft.host.log.format=json");
        return settings;
    }
}
