using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A snapshot that cannot be restored never replaces the log.</summary>
public sealed class SnapshotCheckSpecs
{
    [Theory]
    [InlineData("$ref")]
    [InlineData("$id")]
    public void A_state_that_its_serializer_loses_stays_in_the_log_and_is_reported(string key)
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("names", () => new Names(node.System)), 1, hocon: "raft.snapshot.every-entries = 2");
        var node = cluster.WaitForLeader();
        foreach (var name in (string[])[key, "ana", "bob", "eve"])
            Toggle(name);

        Assert.IsType<CommandAnswer.Refused>(cluster.Snapshot(node));
        Assert.Equal(HealthStatus.Degraded, NodeChecks.Ready(node.Group()).Status);
        Assert.Contains(cluster.Log, line => line.Contains("keeps its log", StringComparison.Ordinal));

        cluster.Restart(node);
        cluster.WaitForLeader();
        Assert.Equal(3, Toggle(key));
        Assert.IsType<CommandAnswer.Committed>(cluster.Snapshot(node));
        Assert.Equal(HealthStatus.Healthy, NodeChecks.Ready(node.Group()).Status);

        long Toggle(string name) =>
            cluster.Wait(new TypedClient<string, string, long>(node.Group()).Execute(name, Calls.Limit)).Value;
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_machine_of_bytes_is_checked_with_a_second_one(int lost, bool isSaved)
    {
        using var cluster = new RaftTestCluster(node => node.Start("count", () => new Counter(lost)), nodes: 1);
        var node = cluster.WaitForLeader();
        cluster.Wait(node.Group().Client.Execute(new byte[1], Calls.Limit));

        Assert.Equal(isSaved, cluster.Snapshot(node) is CommandAnswer.Committed);
    }

    [Fact]
    public void Only_a_machine_of_a_user_without_a_second_one_is_reported_as_unchecked()
    {
        using var cluster = new RaftTestCluster(node => node.Start("names", () => new Names(node.System)), nodes: 1);

        Assert.True(ImageCheck.SkipsRestoreOf(new Names(cluster.WaitForLeader().System)));
        Assert.False(ImageCheck.SkipsRestoreOf(new Counter(0)));
        Assert.False(ImageCheck.SkipsRestoreOf(new Total()));
        Assert.False(ImageCheck.SkipsRestoreOf(new ContainerMachine()));
    }

    [RaftType("snapshot-check-add")]
    private sealed record Add(int Amount);

    private sealed class Total : TypedMachine<Add, int, int, int>
    {
        private int _total;

        protected override int Apply(CommandContext context, Add command) => _total += command.Amount;

        protected override int Query(int query) => _total;

        protected override int Capture() => _total;

        protected override void Restore(int state) => _total = state;
    }

    private sealed class Names(ActorSystem akka)
        : TypedMachine<string, string, long, SortedDictionary<string, string>>(akka)
    {
        private SortedDictionary<string, string> _names = new(StringComparer.Ordinal);

        protected override long Apply(CommandContext context, string command)
        {
            if (!_names.Remove(command))
                _names[command] = "here";
            return _names.Count;
        }

        protected override long Query(string query) => _names.Count;

        protected override SortedDictionary<string, string> Capture() => new(_names, StringComparer.Ordinal);

        protected override void Restore(SortedDictionary<string, string> state) => _names = state;
    }

    private sealed class Counter(int lost) : IStateMachine
    {
        private byte _count;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => new[] { ++_count };

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => new[] { _count };

        public IMachineImage Capture() => new Image(_count);

        public void Restore(Stream image) => _count = (byte)(image.ReadByte() - lost);

        public IStateMachine CreateEmpty() => new Counter(lost);

        private sealed class Image(byte count) : IMachineImage
        {
            public void WriteTo(Stream target) => target.WriteByte(count);
        }
    }
}
