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

        Assert.True(ImageCheck.SkipsRestoreOf(new Wallet(cluster.WaitForLeader().System, hasSecond: false)));
        Assert.False(ImageCheck.SkipsRestoreOf(new Counter(0)));
        Assert.False(ImageCheck.SkipsRestoreOf(new Total()));
        Assert.False(ImageCheck.SkipsRestoreOf(new ContainerMachine()));
    }

    [Fact]
    public void A_typed_machine_whose_Restore_cannot_be_checked_does_not_start()
    {
        using var cluster = new RaftTestCluster(node => node.Start("purse", () => new Unchecked(node.System)), 1);

        cluster.Advance(TimeSpan.FromSeconds(1));

        Assert.Contains("must override CreateEmpty", $"{cluster.Nodes[0].Group().Stopped.Exception}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_private_field_that_Akkas_JSON_drops_refuses_a_snapshot_and_a_command(bool hasSecond)
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("purse", () => new Wallet(node.System, hasSecond)), nodes: 1);
        var (node, purse) = (cluster.WaitForLeader(), new Purse());
        cluster.Add(node, purse.Add(5));

        Assert.IsType<CommandAnswer.Refused>(cluster.Snapshot(node));
        Assert.Contains(cluster.Log, line => line.Contains("Purse._cents", StringComparison.Ordinal));
        Assert.Contains("_cents", Assert.IsType<CommandAnswer.Refused>(cluster.Add(node, purse).Outcome).Reason);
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
        private readonly Func<Names> _create = () => new(akka);
        private SortedDictionary<string, string> _names = new(StringComparer.Ordinal);

        protected override long Apply(CommandContext context, string command)
        {
            if (!_names.Remove(command))
                _names[command] = "here";
            return _names.Count;
        }

        protected override long Query(string query) => _names.Count;

        protected override SortedDictionary<string, string> Capture() => new(_names, StringComparer.Ordinal);

        protected override void Restore(SortedDictionary<string, string> state) =>
            _names = new(state, StringComparer.Ordinal);

        protected override Names CreateEmpty() => _create();
    }

    private sealed class Purse
    {
        private long _cents;

        public long Add(long cents) => _cents += cents;

        public Purse Copy() => (Purse)MemberwiseClone();
    }

    private class Unchecked(ActorSystem akka) : TypedMachine<long, string, long, Purse>(akka)
    {
        private Purse _purse = new();

        protected override long Apply(CommandContext context, long command) => _purse.Add(command);

        protected override long Query(string query) => _purse.Add(0);

        protected override Purse Capture() => _purse.Copy();

        protected override void Restore(Purse state) => _purse = state;
    }

    private sealed class Wallet(ActorSystem akka, bool hasSecond) : Unchecked(akka)
    {
        private readonly Func<Wallet?> _create = () => hasSecond ? new(akka, true) : null;

        protected override Wallet? CreateEmpty() => _create();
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
