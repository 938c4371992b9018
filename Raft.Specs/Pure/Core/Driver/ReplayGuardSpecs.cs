using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A replay must reproduce the node's digest, and a newer release must agree with an older one.</summary>
public sealed class ReplayGuardSpecs
{
    private readonly Release _release = new();
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedNode _leader, _node;
    private long _written;

    public ReplayGuardSpecs()
    {
        _cluster = new(3, user: _release) { ExpectsAlarms = true };
        _leader = _cluster.Elect();
        _node = _cluster.All.First(node => node != _leader);
        _node.Observer = new TurnObserver();
        Write();
    }

    private string? Alarm => _node.State!.Replay.Symptom?.Sentence;

    [Theory]
    [InlineData(12, 0, "another state")]
    [InlineData(10, 1, "other replies than the node had before, but the same state")]
    [InlineData(12, 1, "other replies and another state")]
    public void A_difference_names_its_entries_and_lasts_until_a_rollback(byte price, byte reply, string what)
    {
        var last = _node.AppliedIndex;
        Restart(price, reply);
        Write();
        Restart(price, reply);
        Assert.Contains($"the entries 1 to {last} gave {what}", Alarm);

        Restart(10);

        Assert.Null(Alarm);
    }

    [Fact]
    public void A_difference_in_a_snapshot_lasts_until_a_new_generation_accepts_it()
    {
        Restart(12);
        _node.TakeImage();
        Write();
        Restart(12);
        Assert.StartsWith("A rollback cannot", _node.State!.Replay.Symptom?.Advice);

        _cluster.Adjusts = settings => settings with { ReplayGeneration = 1 };
        Restart(12);

        Assert.Null(Alarm);
    }

    [Fact]
    public void A_backup_leaves_the_snapshot_and_the_log_while_the_past_differs()
    {
        _cluster.Adjusts = settings => settings with { OnDivergence = DivergenceAction.Report };
        Restart(12);

        var call = _cluster.Ask(_node, GetBackup.Instance);
        _cluster.Run(TimeSpan.FromSeconds(1));

        var (record, image) = Assert.IsType<BackupTaken>(_cluster.Answers[call]);
        using (image)
            IImageStore.Verify(image, record.Snapshot);
        Assert.Equal((true, _node.AppliedIndex), (record.IsSuspect, record.Snapshot.Index));
        Restart(10);
        Assert.Null(Alarm);
        Assert.Contains("the state at entry", _node.State!.Replay.Passed);
    }

    [Fact]
    public void A_durable_machine_that_gives_no_whole_image_still_gives_a_backup_through_a_snapshot()
    {
        _cluster.Adjusts = settings => settings with { OnDivergence = DivergenceAction.Report };
        Restart(12);
        _release.CaptureFailures.Enqueue(new NotSupportedException());

        var call = _cluster.Ask(_node, GetBackup.Instance);
        _cluster.Run(TimeSpan.FromSeconds(1));

        var (record, image) = Assert.IsType<BackupTaken>(_cluster.Answers[call]);
        image.Dispose();
        Assert.Equal(_node.Replica.Snapshot?.Index, record.Snapshot.Index);
    }

    [Fact]
    public void Entries_that_are_replayed_before_the_start_count_towards_the_next_snapshot()
    {
        var every = (int)_node.AppliedIndex + 5;
        _cluster.Adjusts = settings =>
            settings with { OnReplayChange = ReplayChangeAction.Stop, SnapshotEveryEntries = every };

        for (var life = 0; life < 4; life++)
        {
            Restart(10);
            Write();
        }

        Assert.NotNull(_node.Replica.Snapshot);
    }

    [Fact]
    public void No_snapshot_replaces_the_entries_before_their_difference_is_stored()
    {
        var last = _node.AppliedIndex;
        _release.Price = 12;
        _node.Crash();
        _cluster.Adjusts = settings => settings with { MarkInterval = TimeSpan.FromSeconds(3) };
        _cluster.Restart(_node);
        _node.Tell(Actors.Consensus.ResumeCommit.Instance);     // the first mark, after which the next one waits
        Assert.True(_cluster.RunUntil(() => Alarm is not null, TimeSpan.FromSeconds(2)));

        _node.TakeImage();

        Assert.True(_cluster.RunUntil(() => _node.Replica.Snapshot?.Index == last, TimeSpan.FromSeconds(9)));
        Assert.NotNull(_node.Disk.Mark!.Digest!.Difference);
    }

    [Fact]
    public void A_node_that_must_stop_writes_nothing_and_starts_again_after_a_rollback()
    {
        var (mark, written) = (_node.Disk.Mark, _node.Disk.Written);
        _cluster.Adjusts = settings => settings with { OnReplayChange = ReplayChangeAction.Stop };
        _cluster.OnStop = reason => reason.Contains("replay-differs", StringComparison.Ordinal);

        Restart(12);
        Assert.Equal((false, mark, written), (_node.IsUp, _node.Disk.Mark, _node.Disk.Written));

        Restart(10);
        Write();
        Assert.Equal(_leader.Machine.StateHash, _node.Machine.StateHash);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(12, false)]
    public void The_start_after_a_recovery_is_checked_too(byte price, bool starts)
    {
        var ledger = _node.Replica.Ledger;
        foreach (var node in _cluster.All)
            node.Crash();
        _node.Disk.Write(
            RecoveryEvents.Of(ledger, _node.Id, new([.. ledger.Configuration.Members.Values]), "", default));
        _cluster.Adjusts = settings => settings with { OnReplayChange = ReplayChangeAction.Stop };
        _cluster.OnStop = reason => reason.Contains("replay-differs", StringComparison.Ordinal);
        _release.Price = price;

        _cluster.Restart(_node);
        _cluster.Run(TimeSpan.FromSeconds(2));

        Assert.Equal(starts, _node.IsUp);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_release_that_throws_on_an_applied_entry_gets_no_advice_to_skip_it(bool stops)
    {
        var (action, reasons) = (stops ? ReplayChangeAction.Stop : ReplayChangeAction.Report, new List<string>());
        _cluster.Adjusts = settings => settings with { OnReplayChange = action };
        _cluster.OnStop = reason =>
        {
            reasons.Add(reason);
            return true;
        };

        Restart(price: 0);

        Assert.Contains("applied the entry before, so do not skip it", reasons[0]);
    }

    [Fact]
    public void A_witness_says_nothing_about_a_snapshot_that_a_leader_has_sent_since()
    {
        var ledger = _node.Replica.Ledger;
        var header = new SnapshotHeader(3, 1, 0, ledger.Configuration, 0, 0);
        var own = new LedgerSnapshot(ledger.Bootstrap!, 1, null, header, [], default);

        Assert.NotNull(ReplayCheck.DigestIn(_node.Disk.Mark, ledger, own));
        Assert.Null(ReplayCheck.DigestIn(_node.Disk.Mark, ledger, own with { IsFromLeader = true }));
    }

    [Theory]
    [InlineData(0, 1, true)]
    [InlineData(1, 1, false)]
    [InlineData(0, 7, false)]
    public void Releases_of_one_generation_compare_hashes_of_one_kind_and_outvote_nobody(
        int generation, int kind, bool isReported)
    {
        var known = new Differences();
        var newer = new HashReport(_node.Id, 1, Level: 3, StopsServing: true, [new(9, 5, 60)])
        {
            ReplayGeneration = generation,
            HashKind = kind,
        };
        foreach (var member in _cluster.All)
        {
            var older = new HashReport(member.Id, 1, Level: 2, StopsServing: true, [new(9, 5, 50)]) { HashKind = 1 };
            known.Add(member == _node ? newer : older, _node.Replica.Ledger.Configuration);
        }

        var releases = new ReleaseComparison(known, (INodeThread)_node.State!);
        releases.Update(newer);

        Assert.Equal(isReported, releases.Symptom is not null);
        Assert.Null(known.SeenBy(_node.Id));
    }

    [Fact]
    public void The_simulation_fails_on_an_alarm()
    {
        _node.Crash();
        var mark = _node.Disk.Mark!;
        _node.Disk.SaveMark(mark with { Digest = mark.Digest! with { Chain = 1 } });
        (_node.Observer, _cluster.ExpectsAlarms) = (null, false);

        Assert.Contains("The past has changed", Assert.Throws<CheckFailed>(() => Restart(10)).Message);
    }

    private void Restart(byte price, byte reply = 0)
    {
        (_release.Price, _release.Reply) = (price, reply);
        _node.Crash();
        _cluster.Restart(_node);
        _cluster.Run(TimeSpan.FromSeconds(2));
    }

    private void Write()
    {
        for (var count = 0; count < 5; count++)
            _cluster.Ask(_leader, new ClientCommand(new RegisterCommand(++_written, _written, 0, 0).ToBytes()));
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    /// <summary>Adds a price with each command, and always gives the same reply.</summary>
    private sealed record Release : IUserMachine, IStateMachine, IHashedState, IMachineImage
    {
        public byte Price { get; set; } = 10;

        public byte Reply { get; set; }

        public Queue<Exception> CaptureFailures { get; } = [];

        public ulong StateHash { get; private set; }

        public IStateMachine Create() => this with { };

        public ReadOnlyMemory<byte> Command(Random random) => default;

        public ReadOnlyMemory<byte> Query(Random random) => default;

        public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
        {
        }

        public string? Review(Exception? failure) => null;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            StateHash += Price > 0 ? Price : throw new InvalidDataException("no price");
            return new[] { Reply };
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => CaptureFailures.TryDequeue(out var failure) ? throw failure : this with { };

        public void WriteTo(Stream target) => target.WriteByte((byte)StateHash);

        public void Restore(Stream image) => StateHash = (ulong)image.ReadByte();
    }
}
