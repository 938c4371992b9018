using Raft.Actors.Machines;
using static Raft.Specs.Pure.Typed.Planner;

namespace Raft.Specs.Pure.Typed;

/// <summary>The time of day and the GUIDs that a leader puts into the log of a RaftMachine.</summary>
public sealed class StampSpecs : ILeaderInputs
{
    private static readonly ReadOnlyMemory<byte> Tick = new MachineEntry(EntryCause.Tick).Write();

    private readonly List<(CommandContext Context, ReadOnlyMemory<byte> Payload)> _log = [];
    private MachineCore _leader = new Planner().Core;
    private long? _utcMs = 1000;
    private byte _seed;

    public bool Records { get; private set; } = true;

    public int MaxCommandBytes => 1000;

    public long SpareBytes => 1000;

    private RaftList<Note> Written => (RaftList<Note>)_leader.Last.State;

    [Fact]
    public void Another_node_gets_the_times_and_GUIDs_of_the_leader()
    {
        Commit(new Dated("a"));
        _utcMs = 2000;
        Commit(new Dated("b"));
        var follower = new Planner().Core;

        _log.ForEach(entry => follower.Apply(entry.Context, entry.Payload));

        Assert.Equal(Written, follower.Last.State);
        Assert.Equal([At(1000), At(2000)], Written.Select(note => note.At));
    }

    [Fact]
    public void The_time_stays_after_a_snapshot_if_the_clocks_are_behind()
    {
        Commit(new Dated("a"));
        Restart();

        _utcMs = 400;
        Commit(new Dated("b"));

        Assert.Equal(At(1000), Written[1].At);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_an_agreed_time_a_command_gets_none_and_is_deferred_if_all_members_know_that(bool records)
    {
        Commit(new Dated("a"));

        (_utcMs, Records) = (null, records);
        var rehearsed = Commit(new Dated("b"));

        Assert.Equal((HandlerScope.NoTime, records, 1), (rehearsed.Failure, rehearsed.IsDeferred, Written.Count));
    }

    [Fact]
    public void A_timer_for_a_UTC_time_starts_without_an_agreed_time_and_fires_only_with_one()
    {
        _utcMs = null;
        Commit(new Remind("a", At(0)));
        Restart();

        Commit(Tick);
        Assert.Empty(Written);
        _utcMs = 1000;
        Commit(Tick);

        Assert.Equal(At(1000), Assert.Single(Written).At);
    }

    [Fact]
    public void After_the_clocks_were_ahead_a_timer_waits_for_the_agreed_time()
    {
        _utcMs = 90_000;
        Commit(new Dated("ahead"));
        _utcMs = 1000;
        Commit(new Remind("a", At(2000)));

        Commit(Tick);
        Assert.Single(Written);
        _utcMs = 2000;
        Commit(Tick);

        Assert.Equal([At(90_000), At(90_000)], Written.Select(note => note.At));
    }

    [Fact]
    public void A_reset_brings_the_time_back_on_all_nodes_but_only_to_an_agreed_one()
    {
        var follower = new Planner().Core;
        _utcMs = 90_000;
        Commit(new Dated("ahead"));

        _utcMs = null;
        Assert.True(Commit(AdminRequests.ResetTime("ana")).IsDeferred);
        _log.RemoveAt(1);
        _utcMs = 1000;
        var reset = Commit(AdminRequests.ResetTime("ana"));
        Commit(new Dated("after"));
        _log.ForEach(entry => follower.Apply(entry.Context, entry.Payload));

        Assert.Equal(89_000, AdminRequests.AmountIn(new(2, 1, reset.Result)));
        Assert.Equal((At(1000), 1000), (Written[1].At, follower.Last.PendingWork.UtcMs));
    }

    [Fact]
    public void A_version_that_reads_the_time_in_an_old_entry_stops_even_if_it_catches_the_error()
    {
        Commit(new Plain("a"));

        var stopped = Assert.Throws<InvalidDataException>(
            () => new Planner(datesPlainNotes: true).Core.Apply(_log[0].Context, _log[0].Payload));

        Assert.Contains("in a new Version of the command", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void GUIDs_differ_within_a_command_and_at_the_same_position_of_another_history()
    {
        Commit(new Ids());
        var (first, second) = ((Guid, Guid))_leader.Last.Reply!;
        _log.Clear();

        Commit(new Ids());

        var (third, fourth) = ((Guid, Guid))_leader.Last.Reply!;
        Assert.Distinct([first, second, third, fourth]);
        Assert.Equal(4, first.Version);
    }

    /// <summary>The SHA-256 of the index 1, the number 1 and sixteen bytes of 1, with the bits of version 4.</summary>
    [Fact]
    public void The_GUID_of_a_stored_entry_never_changes()
    {
        Commit(new Dated("a"));

        Assert.Equal(Guid.Parse("6299ac4a-68ad-423b-ac2c-096841dddb48"), Written[0].Id);
    }

    [Fact]
    public void A_client_cannot_set_the_time()
    {
        Commit(new MachineEntry(EntryCause.Client, Bytes(new Dated("a"))) { Stamp = new(9000, default) }.Write());

        Assert.Equal(At(1000), Written[0].At);
    }

    [Fact]
    public void A_timer_for_a_UTC_time_survives_a_snapshot_and_fires_once_and_never_early()
    {
        Commit(new Remind("a", At(5000).AddTicks(1)));
        Restart();

        foreach (var utcMs in (long[])[5000, 5001, 5002])
        {
            _utcMs = utcMs;
            Commit(Tick, clockMs: 1_000_000);
        }

        Assert.Equal(At(5001), Assert.Single(Written).At);
    }

    [Fact]
    public void The_timer_that_has_been_due_longest_fires_first()
    {
        Commit(new Remind("second", At(3000)));
        Commit(new Delay("third", 3));
        Commit(new Delay("first", 1));

        _utcMs = 6000;
        for (var i = 0; i < 3; i++)
            Commit(Tick, clockMs: 5000);

        Assert.Equal(["first", "second", "third"], Written.Select(note => note.Text));
    }

    [Fact]
    public void A_context_outside_its_handler_can_be_printed_and_serialized_but_has_no_time()
    {
        var context = new CommandContext(7, 1, 2);

        Assert.Equal("CommandContext { Index = 7, Term = 1, ClockMs = 2, Level = 0, Epoch = 0 }", $"{context}");
        Assert.DoesNotContain("UtcNow", System.Text.Json.JsonSerializer.Serialize(context), StringComparison.Ordinal);
        Assert.DoesNotContain("UtcNow", Newtonsoft.Json.JsonConvert.SerializeObject(context), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => context.UtcNow);
    }

    bool ILeaderInputs.MayUse(int level) => true;

    long? ILeaderInputs.UtcMs() => _utcMs;

    byte[] ILeaderInputs.NewSeed() => [.. Enumerable.Repeat(++_seed, ILeaderInputs.SeedBytes)];

    private static DateTimeOffset At(long utcMs) => DateTimeOffset.FromUnixTimeMilliseconds(utcMs);

    private ReadOnlyMemory<byte> Bytes(IAnyRaftCommand command) => _leader.Handlers.WriteCommand(command);

    private void Restart()
    {
        using var image = new MemoryStream();
        _leader.Capture().WriteTo(image);
        image.Position = 0;
        (_leader = new Planner().Core).Restore(image);
    }

    private Rehearsed Commit(IAnyRaftCommand command) => Commit(Bytes(command));

    private Rehearsed Commit(ReadOnlyMemory<byte> proposed, long clockMs = 0)
    {
        var context = new CommandContext(_log.Count + 1, 1, clockMs);
        var rehearsed = _leader.Rehearse(context, proposed, isInLog: false, this);
        _log.Add((context, rehearsed.Payload));
        Assert.Equal(rehearsed.Failure, Record.Exception(() => _leader.Apply(context, rehearsed.Payload))?.Message);
        return rehearsed;
    }
}
