using System.CommandLine;
using Raft.Actors.Configuration;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Lab;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary><c>raft lab TASK</c>: the tasks of a university's lab, with three real processes.</summary>
internal sealed class LabVerb : Verb
{
    public LabVerb()
        : base(
            "lab",
            "Run the tasks of a Raft lab and write its files. Starts three processes on this computer, or one of them "
                + "in its own terminal.",
            "raft lab election               # task 2: leaders are killed until there is no majority",
            "raft lab replication            # task 3: a value remains after its leader is killed",
            "raft lab node 2                 # one node; nodes 1 and 3 run in other terminals")
    {
        Add(new LabTaskVerb(
            LabTask.Election,
            "Task 2: three nodes elect a leader. It is killed, the next leader is killed too, "
                + "and the last node has no leader.",
            "raft lab election               # writes task2_node1.txt, task2_node2.txt and task2_node3.txt",
            "raft lab election --interval 1s # in a few seconds"));
        Add(new LabTaskVerb(
            LabTask.Replication,
            "Task 3: the leader writes its number and is killed, the next leader writes its number, "
                + "and the first one starts again and catches up.",
            "raft lab replication            # writes task3_node1.txt, 127.0.0.1_8000.log, .storage and so on",
            "raft lab replication --stay-away   # leaders stop after their write, and are not started again",
            "raft lab replication --port 7000   # nodes at 127.0.0.1:7000 to 7002"));
        Add(new LabTaskVerb(
            LabTask.Variable,
            "The lab's variant of task 3, with files such as node1_CUSTOMLOG.log.",
            "raft lab variable"));
        Add(new LabNodeVerb());
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => throw new UsageException(
        $"a command is missing: {string.Join(" or ", Subcommands.Select(verb => verb.Name))}");
}

/// <summary>The common part of the lab's verbs.</summary>
internal abstract class LabRunVerb : Verb
{
    private readonly Option<string?> _interval = new("--interval")
    {
        Description = "How long a node's script waits before it checks the leader again "
            + "(default: 10s in task 2, else 5s)",
        HelpName = "TIME",
    };

    private readonly Option<string> _data = new("--data")
    {
        Description = "The folder that holds the nodes' folders; the next run uses it again",
        HelpName = "DIR",
        DefaultValueFactory = _ => Path.Combine("data", "lab"),
    };

    private readonly Option<string> _out = new("--out")
    {
        Description = "The folder for the lab's files; you need not delete the files of an earlier run",
        HelpName = "DIR",
        DefaultValueFactory = _ => ".",
    };

    private readonly Option<int> _port = new("--port")
    {
        Description = "Node 1's port; nodes 2 and 3 use the next two",
        HelpName = "N",
        DefaultValueFactory = _ => 8000,
    };

    protected LabRunVerb(string name, string description, params string[] examples)
        : base(name, description, examples)
    {
        foreach (var option in new Option[] { _interval, _data, _out, _port })
            Add(option);
    }

    protected LabSettings Settings(ParseResult line, LabTask task)
    {
        var interval = task.Interval;
        if (line.GetValue(_interval) is { } text
            && (!Durations.TryParse(text, out interval) || interval > TimeSpan.FromMinutes(1)))
            throw new UsageException($"--interval {text}: must be a time up to 1m, such as 500ms or 2s");
        var port = line.GetValue(_port);
        if (port is < 1024 or > 65_533)
            throw new UsageException($"--port {port}: must be from 1024 to 65533");
        return new LabSettings(task, line.GetValue(_out)!, line.GetValue(_data)!, port, interval);
    }

    /// <summary>Runs it until it ends or is stopped.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="stop">Stops it.</param>
    /// <param name="stopped">The exit code when it is stopped.</param>
    /// <param name="run">What to run.</param>
    protected static async Task<int> Guard(
        ParseResult line, StopSignals stop, int stopped, Func<CancellationToken, Task> run)
    {
        try
        {
            await run(stop.Token);
            return ExitCode.Done;
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return stopped;
        }
        catch (LabException stuck)
        {
            WriteError(line, stuck.Message);
            return ExitCode.Unavailable;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"the lab's files cannot be written here: {broken.Message}");
        }
    }
}

/// <summary>One task of the lab, with all three nodes.</summary>
internal sealed class LabTaskVerb : LabRunVerb
{
    private readonly LabTask _task;

    private readonly Option<bool> _stayAway = new("--stay-away")
    {
        Description = "Leaders stop after their write, and are not started again",
    };

    private readonly Option<bool> _json = new("--json") { Description = "Print each event as one line of JSON" };

    public LabTaskVerb(LabTask task, string description, params string[] examples)
        : base(task.Name, description, examples)
    {
        _task = task;
        if (task == LabTask.Replication)
            Add(_stayAway);
        Add(_json);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var stop = new StopSignals();
        var settings = Settings(line, _task);
        var screen = new LabScreen(line.InvocationConfiguration.Output, line.GetValue(_json));
        return await Guard(line, stop, ExitCode.Interrupted, token => _task == LabTask.Election
            ? new ElectionLab(settings, screen).Run(token)
            : _task == LabTask.Replication && line.GetValue(_stayAway)
                ? new ReplicationLab(settings, screen).RunWithoutRestart(token)
                : new ReplicationLab(settings, screen).Run(token));
    }
}

/// <summary><c>raft lab node N</c>: one node of the lab, as a student starts it.</summary>
internal sealed class LabNodeVerb : LabRunVerb
{
    private readonly Argument<int> _number = new("N") { Description = "The node: 1, 2 or 3" };

    private readonly Option<string> _task = new("--task")
    {
        Description = $"Which script it runs: {string.Join(", ", LabTask.All.Select(task => task.Name))}",
        HelpName = "TASK",
        DefaultValueFactory = _ => LabTask.Election.Name,
    };

    private readonly Option<bool> _stay = new("--stay")
    {
        Description = "Run until Ctrl-C, also after the script of task 3",
    };

    private readonly Option<bool> _stopWithParent = new("--stop-with-parent")
    {
        Description = "Stop when standard input ends",
        Hidden = true,
    };

    public LabNodeVerb()
        : base(
            "node",
            "Run one of the three nodes, until Ctrl-C. In task 3 the node stops after it was the leader and wrote its "
                + "number.",
            "raft lab node 2                      # then: tail -f task2_node2.txt",
            "raft lab node 1 --task replication   # prints done after its write, and stops")
    {
        Add(_number);
        _task.AcceptOnlyFromAmong([.. LabTask.All.Select(task => task.Name)]);
        foreach (var option in new Option[] { _task, _stay, _stopWithParent })
            Add(option);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var number = line.GetValue(_number);
        if (!LabSettings.Numbers.Contains(number))
            throw new UsageException($"node {number}: the lab has nodes 1, 2 and 3");
        var task = LabTask.All.First(task => task.Name == line.GetValue(_task));
        using var stop = new StopSignals();
        if (line.GetValue(_stopWithParent))
            stop.StopWithParent();
        return await Guard(line, stop, ExitCode.Done, token => LabNode.Run(
            Settings(line, task), number, stay: task != LabTask.Replication || line.GetValue(_stay),
            line.InvocationConfiguration.Output, token));
    }
}
