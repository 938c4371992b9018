using System.CommandLine;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Cli;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>A group in virtual time that can be made ill, and an operator who types the commands of remedies.</summary>
/// <param name="group">The group's name. Metrics are global, so each spec needs its own.</param>
internal sealed class Ward(string group) : IDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private Func<TestNode, IStateMachine> _machine = _ => new Counter();

    public string Group => group;

    public RaftTestCluster Cluster { get; private set; } = null!;

    public IEnumerable<TestNode> Running => Cluster.Nodes.Where(node => node.IsUp);

    /// <summary>The leader at the start.</summary>
    public TestNode Leader { get; private set; } = null!;

    public TestNode Follower => Cluster.Nodes.First(node => node != Leader);

    public void Dispose() => Cluster.Dispose();

    /// <summary>Starts the nodes, and returns at once.</summary>
    public void Boot(int nodes = 3, string hocon = "", Func<TestNode, IStateMachine>? machine = null)
    {
        _machine = machine ?? _machine;
        Cluster = new RaftTestCluster(node => Run(node), nodes, hocon: hocon);
    }

    /// <summary>Starts the nodes, and returns their leader when all disks are known.</summary>
    public TestNode Start(int nodes = 3, string hocon = "", Func<TestNode, IStateMachine>? machine = null)
    {
        Boot(nodes, hocon, machine);
        Cluster.WaitForLeader();
        Pass(2);
        return Leader = Cluster.WaitForLeader();
    }

    /// <summary>Starts one more process, with an empty disk and without members.</summary>
    public TestNode Join(string name = "node-4")
    {
        var node = Cluster.Add(
            name, node => Run(node), $"raft {{ node = {name}, join = on, members {{ {name} = \"{name}:1\" }} }}");
        Cluster.Restart(node);
        return node;
    }

    public void Restart(TestNode node, Func<RaftSettings, RaftSettings>? change = null) =>
        Cluster.Restart(node, again => Run(again, change));

    public void Erase(TestNode node)
    {
        Cluster.Crash(node);
        Cluster.World.Disk.Erase($"raft-{group}-{node.Name}");
    }

    /// <summary>Lets a node found a second history by itself, and then send its entries to another node.</summary>
    public void Secede(TestNode node, TestNode calls)
    {
        Erase(node);
        Cluster.Isolate(node);
        Restart(node, settings => settings with { InitialConfiguration = ClusterConfiguration.Of([MemberOf(node)]) });
        Pass(5);
        Cluster.Heal();
        Cluster.Wait(Cluster.Start(() => node.Group().Client.Members.AddLearner(MemberOf(calls), Limit)));
    }

    public void Pass(double seconds) => Cluster.Advance(TimeSpan.FromSeconds(seconds));

    public void Count(int times = 1, byte level = 0) => Assert.All(
        Cluster.Wait(Task.WhenAll(Enumerable.Range(0, times)
            .Select(_ => Leader.Group().Client.Execute(new[] { level }, Limit)))),
        answer => Assert.IsType<CommandAnswer.Committed>(answer));

    public static Member MemberOf(TestNode node) => new(new NodeId(node.Name), $"{node.Name}:1");

    /// <summary>Parses a command with the program's parser, and sends the request that it stands for.</summary>
    public void Type(string command)
    {
        var line = CommandLine.Root().Parse(command.Split(' ')[1..]);
        Assert.Empty(line.Errors);
        Assert.Equal(group, line.GetValue<string>("--group"));
        var members = Leader.Group().Client.Members;
        Assert.IsType<CommandAnswer.Committed>(Cluster.Wait(Cluster.Start(() => line.CommandResult.Command.Name switch
        {
            "add" => members.AddVoter(new Member(Named(line), line.GetRequiredValue<string>("ADDRESS")), Limit),
            "remove" => members.Remove(Named(line), Limit),
            "reset" => Cluster.Nodes.Single(node => node.Name == Named(line).Value).Group().Client
                .Order(new ResetState(Named(line)), Limit),
            "hold" => line.GetValue<bool>("--release")
                ? Leader.Group().Client.ReleaseHold(Limit)
                : Leader.Group().Client.Hold(Limit),
            "snapshot" => Leader.Group().Client.TakeSnapshot(Limit),
            "failures" => Leader.Group().Client.Execute(AdminRequests.Dismiss("ana", long.MaxValue), Limit),
            "clock" => Leader.Group().Client.Execute(AdminRequests.ResetTime("ana"), Limit),
            var other => throw new NotSupportedException($"this spec cannot run raft {other} yet"),
        })));
    }

    private static NodeId Named(ParseResult line) => new(line.GetRequiredValue<string>("NODE"));

    private void Run(TestNode node, Func<RaftSettings, RaftSettings>? change = null)
    {
        var settings = RaftSettings.Create(node.System.Settings.Config.GetConfig("raft"));
        RaftGroups.Get(node.System).Start(group, change?.Invoke(settings) ?? settings, () => _machine(node));
    }

    /// <summary>Counts its commands. The one byte of a command is the level that it needs.</summary>
    internal sealed class Counter : IStateMachine
    {
        public long Total { get; set; }

        public int Level { get; init; } = 2;

        public Func<bool> LosesState { get; init; } = () => false;

        public int LevelOf(ReadOnlyMemory<byte> command) => command.Span[0];

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            BitConverter.GetBytes(++Total);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(Total);

        public IMachineImage Capture() => new Image(Total, LosesState());

        public void Restore(Stream image)
        {
            var bytes = new byte[sizeof(long)];
            image.ReadExactly(bytes);
            Total = BitConverter.ToInt64(bytes);
        }

        private sealed class Image(long total, bool isLost) : IMachineImage
        {
            public void WriteTo(Stream target) => target.Write(
                isLost ? throw new UnrestorableStateException("it reads 0") : BitConverter.GetBytes(total));
        }
    }
}
