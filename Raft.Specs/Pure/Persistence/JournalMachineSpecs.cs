using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Persistence.Machine;
using Raft.Specs.Pure.Stores.KeyValue;
using static Raft.Persistence.Machine.JournalOperation;
using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Specs.Pure.Persistence;

public sealed class JournalMachineSpecs : IDisposable
{
    private static readonly byte[] A = [.. "a"u8], B = [.. "b"u8], Red = [.. "red"u8];

    private readonly JournalMachine _machine = new() { Limits = JournalModel.Limits };
    private CommandContext _at = new(0, 1);

    private List<long> Offsets =>
        [.. _machine.Ask(new(JournalRead.AllEvents, default, Interval.All)).Items.Select(item => item.Number)];

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void A_stale_writer_is_refused_also_after_all_events_are_deleted()
    {
        Run(Write(A, after: 0, count: 2));
        Run(new DeleteEvents(A, long.MaxValue));

        Assert.All([0, 1, 3], known => Assert.Equal(new JournalResult(Fenced, 2), Run(Write(A, known))));
        Assert.Equal(Done, Run(Write(A, after: 2)).Outcome);
    }

    [Fact]
    public void A_wrong_operation_does_not_affect_the_others_of_its_command()
    {
        ReadOnlyMemory<byte>[] operations =
            [Write(A, 5).ToBytes(), Red, (Write(A, 0) with { Id = B }).ToBytes(), Write(B, 0).ToBytes()];

        var results = JournalResult.Read(_machine.Apply(_at, JournalCommand.Of(CommandKind.Writes, operations)), 4);

        Assert.Equal([Fenced, Invalid, Invalid, Done], results.Select(result => result.Outcome));
        Assert.Equal([1], Offsets);
    }

    [Fact]
    public void Only_deletes_pass_a_full_journal_and_no_write_can_hide_among_them()
    {
        var hidden = JournalCommand.Of(CommandKind.Deletes, [Write(A, 0).ToBytes()]);

        Assert.True(_machine.MayGrow(JournalRequests.Command(Write(A, 0))));
        Assert.False(_machine.MayGrow(JournalRequests.Command(new DeleteEvents(A, 1))));
        Assert.Equal(Invalid, JournalResult.Read(_machine.Apply(_at, hidden), 1)[0].Outcome);
        Assert.Equal(int.MaxValue, _machine.LevelOf(Red));
    }

    [Fact]
    public void What_a_crashed_client_leaves_is_removed_by_later_commands()
    {
        Run(Write(A, after: 0));
        Run(new DeleteEvents(A, 1));
        var empty = _machine.StateBytes;
        Run(Write(A, after: 1, count: 20));
        Run(new SaveSnapshot(A, 1, 0, 0, Red));
        Run(new SaveSnapshot(A, 1, 0, 0, Red));
        Run(new DeleteSnapshots(A, Interval.All, Interval.All));
        var upload = Run(new AddPart(0, 2, Red)).Number;
        Assert.Equal(Unfinished, Run(new DeleteEvents(A, long.MaxValue)).Outcome);

        _at = _at with { ClockMs = JournalModel.Limits.UploadMs + 1 };
        for (var i = 0; i < 20; i++)
            Run(new DeleteEvents(B, 1));

        Assert.Equal(empty, _machine.StateBytes);
        Assert.Equal(Expired, Run(new AddPart(upload, 2, Red)).Outcome);
    }

    [Fact]
    public void An_import_excludes_actors_and_its_offsets_stay_unique_after_a_restore()
    {
        const long high = (5L << 40) + 7;
        Run(new BeginImport());
        Run(new ImportEvents(Write(A, 0, 2).Events, [3, high]));

        Assert.Equal(Importing, Run(Write(B, 0)).Outcome);
        Assert.Equal(new JournalResult(Done, high), Run(new BeginImport()));
        Assert.Equal(Invalid, Run(new ImportEvents(Write(A, 1).Events, [high + 1])).Outcome);
        Run(new EndImport(high + 10));
        Assert.Equal(InUse, Run(new BeginImport()).Outcome);
        Run(Write(A, 2));
        _at = _at with { Index = 1L << 40 };
        Run(Write(A, 3));
        Assert.Equal([3, high, high + 11, (6L << 40) + 1], Offsets);
    }

    [Fact]
    public void The_topics_are_those_of_the_queries_with_new_items()
    {
        Run(Write(A, 0));
        Run(Write(B, 0));
        Run(Write(B, 1));
        JournalQuery[] woken =
            [new(JournalRead.AllEvents), new(JournalRead.EventsOfId, B), new(JournalRead.EventsOfTag, Red)];

        var page = _machine.Ask(new(JournalRead.Topics, default, new(3, long.MaxValue)));

        Assert.Equal(woken.Select(query => query.Topic).Order(), page.Items.Select(item => item.Number));
    }

    [Fact]
    public void No_changed_command_query_or_image_stops_a_node_or_leaves_a_wrong_sum()
    {
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var command = Changed(JournalRequests.Command(random, new JournalModel()));
            Assert.True(Record.Exception(() => _machine.Apply(_at, command)) is null or CommandFailedException);
            var query = Changed(JournalRequests.Query(random).ToBytes());
            Assert.True(Record.Exception(() => _machine.Query(query)) is null or FormatException);
            if (i >= 100)
                continue;
            using var copy = new JournalMachine();
            var image = new MemoryStream(Changed(DurableStore.BytesOf(_machine.Capture())));
            Assert.True(Record.Exception(() => copy.Restore(image)) is null or InvalidDataException);
        }

        Assert.NotEmpty(DurableStore.BytesOf(_machine.Capture()));

        byte[] Changed(ReadOnlyMemory<byte> valid)
        {
            var bytes = valid.ToArray();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            return random.Next(20) == 0 ? bytes[..^1] : bytes;
        }
    }

    /// <summary>Logs, images and hashes of one version must fit all later ones.</summary>
    [Fact]
    public void The_formats_do_not_change()
    {
        var command = JournalRequests.Command(
            new BeginImport(), new ImportEvents(Write(B, 0).Events, [4]), new ImportHighest(B, 3), new EndImport(9),
            Write(A, 0, 5), new SaveSnapshot(A, 2, 3, 0, Red), new AddPart(0, 2, Red), new RunUpload(9), new Purge(),
            new DeleteSnapshots(B, new(1, 2), new(3, 4)), new DeleteEvents(A, 4));

        var result = _machine.Apply(_at, command);

        var image = DurableStore.BytesOf(_machine.Capture());
        Assert.Equal(
            "d29203de 63f85c66 10e72e7b f74250fb",
            $"{Crc32C.Of(command.Span):x} {Crc32C.Of(result.Span):x} {Crc32C.Of(image):x} "
            + $"{_machine.StateHash >> 32:x}");
    }

    internal static Append Write(byte[] id, long after, int count = 1) => new(
        id, after, after + count,
        [.. Enumerable.Range(1, count).Select(i => JournalEvent.Of(id, after + i, [Red], A))]);

    private JournalResult Run(JournalOperation operation) => JournalResult.Read(
        _machine.Apply(_at = _at with { Index = _at.Index + 1 }, JournalRequests.Command(operation)), 1)[0];
}
