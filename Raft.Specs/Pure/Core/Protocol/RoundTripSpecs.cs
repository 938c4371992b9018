using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Protocol;

public class RoundTripSpecs
{
    private static readonly int DrawsOfEachType = SpecRun.MutantSize(50, 300);

    // Types that are only sent as a part of another message.
    private static readonly Type[] Parts =
    [
        typeof(AppliedLog),
        typeof(FoundingFacts), typeof(FailureDetails),
        typeof(LogEntry), typeof(ClusterConfiguration), typeof(Member), typeof(SnapshotHeader), typeof(PeerStatus),
        typeof(Divergence), typeof(HashReport), typeof(LostState), typeof(BundleItem),
        typeof(HistoryClaim), typeof(JoinedHistory), typeof(Symptom), typeof(BackupReport),
        typeof(ReplayDigest), typeof(StateSample), typeof(ReplayDifference),
        typeof(HostEntry), typeof(ShardEntry), typeof(ReplicaReport), typeof(LeaderReport),
    ];

    // These stay in the process: a state can be larger than a frame, and each reader derives the problems itself.
    private static readonly Type[] Local =
        [typeof(BackupTaken), typeof(GroupProblem), typeof(GroupProblems), typeof(HealthFacts), typeof(NodeCertificate)];

    public static TheoryData<string> Types => [.. RandomValues.Types.Select(t => t.FullName!)];

    [Theory]
    [MemberData(nameof(Types))]
    public void Every_field_is_read_back_as_written(string type)
    {
        for (var seed = 0; seed < DrawsOfEachType; seed++)
        {
            var message = new RandomValues(seed).Draw(TypeOf(type));
            var read = RaftCodec.Decode(RaftCodec.ManifestOf(message), RaftCodec.Encode(message));
            Assert.Equal(Structure.Of(message), Structure.Of(read));
        }
    }

    [Fact]
    public void Every_type_of_the_protocol_has_a_format_and_a_sample()
    {
        var types = typeof(PeerMessage).Assembly.GetTypes()
            .Where(t => t.Namespace == typeof(PeerMessage).Namespace && t is { IsClass: true, IsAbstract: false })
            .Where(t => (t.IsNestedPublic || !t.IsNested) && !t.IsSubclassOf(typeof(Exception)) && !Parts.Contains(t)
                && !Local.Contains(t) && !t.IsSubclassOf(typeof(Attribute)) && !t.IsSubclassOf(typeof(Stream)))
            .OrderBy(t => t.FullName, StringComparer.Ordinal)
            .ToList();

        Assert.Equal(types, RaftCodec.Types.Select(t => t.Type).OrderBy(t => t.FullName, StringComparer.Ordinal));
        Assert.Equal(types, RandomValues.Types.OrderBy(t => t.FullName, StringComparer.Ordinal));
    }

    [Fact]
    public void The_fields_of_a_log_backup_arrive()
    {
        var (cursor, applied) = (new LogCursor(-7, 5), new AppliedLog(-7, 1L << 50, ulong.MaxValue, 1000));
        var report = new BackupReport(true, false, 1, 2) { Log = new(true, true, 3, 4) { Ends = [default, cursor] } };

        Assert.Equal(cursor, Sent(new ReadLog(6, 1) { Stored = cursor }).Stored);
        Assert.Equal(default(LogCursor), Sent(new ReadLog(6, 1) { Stored = default(LogCursor) }).Stored);
        Assert.Equal(applied, Sent(new LogPage(1, 2, 2, []) { Applied = applied }).Applied);
        var log = Sent(NodeStatus.Unstarted(new("n1")) with { Backups = report }).Backups!.Log!;
        Assert.Equal(report.Log with { Ends = null }, log with { Ends = null });
        Assert.Equal(report.Log.Ends, log.Ends);

        static T Sent<T>(T message) => (T)RaftCodec.Decode(RaftCodec.ManifestOf(message!), RaftCodec.Encode(message!));
    }

    [Fact]
    public void No_message_keeps_the_memory_of_a_rented_buffer()
    {
        foreach (var (type, manifest) in RaftCodec.Types.Where(one => RaftCodec.Travels(one.Manifest)))
        {
            var message = new RandomValues(5).Draw(type);
            var bytes = RaftCodec.Encode(message);

            var read = RaftCodec.DecodeRented(manifest, bytes);
            Array.Fill(bytes, (byte)0xEE);

            Assert.Equal(Structure.Of(message), Structure.Of(read));
        }
    }

    [Fact]
    public void No_two_types_share_a_manifest() =>
        Assert.Distinct(RaftCodec.Types.Select(t => t.Manifest));

    [Fact]
    public void A_type_without_a_format_is_refused_by_name()
    {
        var thrown = Assert.Throws<ArgumentException>(() => RaftCodec.Encode(new Version(1, 0)));
        Assert.Contains("System.Version", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_vote_without_a_candidate_is_refused_before_it_reaches_the_journal() =>
        Assert.Throws<ArgumentException>(() => RaftCodec.Encode(new VoteCast(3, default)));

    [Fact]
    public void A_snapshot_shares_the_bytes_it_was_read_from_instead_of_copying_its_image()
    {
        var drawn = new RandomValues(7).Draw<LedgerSnapshot>() with { Image = new byte[100_000] };
        var bytes = RaftCodec.Encode(drawn);

        var read = (LedgerSnapshot)RaftCodec.Decode("LS", bytes);

        Assert.True(read.Image.Span.Overlaps(bytes));
    }

    [Fact]
    public void Messages_larger_than_the_buffers_of_the_pool_can_be_written()
    {
        var command = new byte[5_000_000];
        new Random(1).NextBytes(command);
        var entry = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = command };

        var read = (EntriesAppended)RaftCodec.Decode("EA", RaftCodec.Encode(new EntriesAppended(0, [entry, entry])));

        Assert.Equal([entry, entry], read.Entries);
    }

    internal static Type TypeOf(string name) => typeof(PeerMessage).Assembly.GetType(name, throwOnError: true)!;
}
