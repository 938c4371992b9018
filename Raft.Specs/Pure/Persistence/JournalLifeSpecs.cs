using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Persistence.Machine;
using Raft.Specs.Pure.Stores.KeyValue;
using static Raft.Persistence.Machine.JournalOperation;
using static Raft.Persistence.Machine.JournalOutcome;
using static Raft.Specs.Pure.Persistence.JournalMachineSpecs;

namespace Raft.Specs.Pure.Persistence;

/// <summary>The lives of persistence ids: forgetting them, and the guards of their actors.</summary>
public sealed class JournalLifeSpecs : IDisposable
{
    private static readonly byte[] A = [.. "a"u8], B = [.. "b"u8];

    private readonly JournalMachine _machine = new() { Limits = JournalModel.Limits };
    private CommandContext _at = new(0, 1) { Level = JournalLives.Level };

    private IEnumerable<string> Ids => _machine.Ask(new(JournalRead.Ids, default, Interval.All)).Items
        .Select(item => Encoding.UTF8.GetString(item.Bytes.Span));

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void A_forgotten_id_is_hidden_at_once_and_leaves_no_byte()
    {
        Run(Write(A, after: 0, count: 9));
        for (var number = 1; number <= 9; number++)
            Run(new SaveSnapshot(A, number, 0, 0, B));

        Assert.Equal(Unfinished, Run(new Forget(A)));

        Assert.Equal((0, true), Highest(A));
        Assert.Empty(_machine.Ask(new(JournalRead.Snapshot, A, Interval.All, Interval.All)).Items);
        Assert.Empty(Ids);
        Assert.Equal((Fenced, Fenced), (Run(Write(A, after: 9)), Run(new SaveSnapshot(A, 9, 0, 0, B))));
        Finish(A);
        Assert.Equal((0, (0, false)), (_machine.StateBytes, Highest(A)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(JournalLives.Level, false)]
    [InlineData(JournalLives.Level, true)]
    public void An_actor_of_an_earlier_life_changes_nothing_whatever_its_numbers(int bornAtLevel, bool isReborn)
    {
        _at = _at with { Level = bornAtLevel };
        Run(Write(A, after: 0));
        var stale = new Guard(_at.Index);
        _at = _at with { Level = JournalLives.Level };
        Assert.Equal(Done, Run(stale, new SaveSnapshot(A, 1, 0, 0, B)));
        Run(stale, new Forget(A));
        Finish(A);
        if (isReborn)
            Run(Write(A, after: 0));

        Assert.All(ActsOf(A, after: isReborn ? 1 : 0), act => Assert.Equal(Forgotten, Run(stale, act)));
        Assert.Equal(isReborn ? Forgotten : Done, Run(stale, new Forget(A)));
        Assert.Equal((isReborn ? 1 : 0, false), Highest(A));
    }

    [Theory]
    [InlineData(JournalLives.Level, false)]
    [InlineData(Expect.Level, true)]
    public void An_expected_number_fences_one_forget_from_its_level_on(int level, bool isFenced)
    {
        _at = _at with { Level = level };
        Run(Write(A, after: 0, count: 2), Write(B, after: 0, count: 2));

        Run(new Expect(1), new Guard(1), new Forget(A), new Forget(B));

        Assert.Equal((isFenced ? 2 : 0, 0), (Highest(A).Number, Highest(B).Number));
        Assert.Equal(isFenced ? Done : Invalid, Run(new Expect(1)));
    }

    [Fact]
    public void A_refused_upload_is_not_stored_and_keeps_no_room()
    {
        var stale = new Guard(1);
        var events = Apply(new AddPart(0, 1, Write(A, after: 0).ToBytes())).Number;
        var snapshot = Apply(new AddPart(0, 1, B)).Number;

        Assert.Equal(Forgotten, Run(stale, new RunUpload(events)));
        Assert.Equal(Forgotten, Run(stale, new SaveSnapshot(A, 1, 0, snapshot, default)));
        Assert.Equal(0, _machine.StateBytes);
    }

    [Theory]
    [InlineData(JournalLives.Level, FeatureLevel.Restarts)]
    [InlineData(0, FeatureLevel.Jumps)]
    public void An_actor_from_before_a_restore_is_refused_and_one_from_after_it_is_not(int level, int libraryLevel)
    {
        const long start = 1L << 45;
        Run(Write(A, after: 0));
        var survivor = new Guard(_at.Index + 100);
        var restored = ClusterConfiguration.Empty.At(new(level, libraryLevel)).From(new PositionBase(2, start), 0);

        ((IStateMachine)_machine).Abilities.Configure!(restored);
        _at = new(start, 2) { Level = level, ClockedEpoch = 1 };

        Assert.Equal(Done, Run(new Guard(start), Write(A, after: 1)));
        Assert.All([.. ActsOf(A, after: 2), new Forget(A)], act => Assert.Equal(Restored, Run(survivor, act)));
    }

    [Fact]
    public void Below_the_level_a_guard_is_an_unknown_operation_as_in_earlier_versions()
    {
        ReadOnlyMemory<byte> unknown = new byte[] { 0xFF };
        using var earlier = new JournalMachine();
        var at = new CommandContext(5, 1);

        var expected = earlier.Apply(at, JournalCommand.Of(CommandKind.Writes, [unknown, Write(A, 0).ToBytes()]));
        var result = _machine.Apply(at, JournalRequests.Command(new Guard(1), Write(A, 0)));

        Assert.Equal(expected.ToArray(), result.ToArray());
        Assert.Equal(DurableStore.BytesOf(earlier.Capture()), DurableStore.BytesOf(_machine.Capture()));
    }

    [Fact]
    public void Only_a_command_of_its_own_forgets_and_it_needs_the_level_and_passes_a_full_journal()
    {
        var forgets = JournalRequests.Command(new Forget(A));
        var hidden = JournalCommand.Of(CommandKind.Deletes, [new Forget(A).ToBytes()]);

        Assert.Equal((JournalLives.Level, false), (_machine.LevelOf(forgets), _machine.MayGrow(forgets)));
        Assert.Equal(Invalid, JournalResult.Read(_machine.Apply(_at, hidden), 1)[0].Outcome);
        Assert.Equal(Invalid, Run(new Forget(A), Write(A, after: 0)));
    }

    [Fact]
    public void Ids_from_before_the_level_leave_the_list_at_once_and_their_rows_with_later_commands()
    {
        _at = _at with { Level = 0 };
        byte[][] ids = [.. "cdefab".Select(letter => new[] { (byte)letter })];
        foreach (var id in ids)
        {
            Run(Write(id, after: 0));
            Run(new DeleteEvents(id, 1));
        }

        _at = _at with { Level = JournalLives.Level };
        Run(new Forget(A));
        Run(Write(A, after: 0));
        Assert.Equal("cdefba", string.Concat(Ids));

        foreach (var id in ids.Concat(ids))
            Run(new Forget(id));
        Assert.Equal((0, ""), (_machine.StateBytes, string.Concat(Ids)));
    }

    /// <summary>Logs, images and hashes of one version must fit all later ones.</summary>
    [Fact]
    public void The_formats_of_lives_do_not_change()
    {
        Run(Write(A, after: 0, count: 5));
        Run(Write(B, after: 0));
        var command = JournalRequests.Command(new Guard(1), new Forget(B), new Guard(1), new Forget(A));

        var result = _machine.Apply(_at, command);

        var image = DurableStore.BytesOf(_machine.Capture());
        Assert.Equal(
            "27996a23 19c3d650 832e608d",
            $"{Crc32C.Of(command.Span):x} {Crc32C.Of(result.Span):x} {Crc32C.Of(image):x}");
    }

    private static JournalOperation[] ActsOf(byte[] id, long after) =>
    [
        Write(id, after), new SaveSnapshot(id, 1, 0, 0, B), new DeleteEvents(id, 1),
        new DeleteSnapshots(id, Interval.All, Interval.All),
    ];

    private (long Number, bool IsEnding) Highest(byte[] id)
    {
        var page = _machine.Ask(new(JournalRead.Highest, id));
        return (page.End, page.IsEnding);
    }

    private void Finish(byte[] id) =>
        Assert.Contains(Done, Enumerable.Range(0, 20).Select(_ => Run(new DeleteEvents(id, 0))));

    private JournalOutcome Run(params JournalOperation[] operations) => Apply(operations).Outcome;

    private JournalResult Apply(params JournalOperation[] operations) => JournalResult.Read(
        _machine.Apply(_at = _at with { Index = _at.Index + 1 }, JournalRequests.Command(operations)),
        operations.Length)[^1];
}
