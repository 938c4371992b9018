using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>Random messages and events of each type. The same seed gives the same values.</summary>
internal sealed class RandomValues(int seed) : SampleParts(seed)
{
    /// <summary>A function for each type that has a format.</summary>
    private static readonly Dictionary<Type, Func<RandomValues, object>> Draws = new()
    {
        [typeof(PeerEnvelope)] = s => new PeerEnvelope(
            s.Text(),
            s.Node(),
            s.Number(),
            s.Node(),
            (PeerMessage)s.DrawOneOf(t => t.IsSubclassOf(typeof(PeerMessage))))
        {
            TraceParent = s.TraceParent(),
            Epoch = s.Coin() ? s.Number() : null,
            Level = s.Coin() ? s.Random.Next() : null,
            LibraryLevel = s.Random.Next(3),
            UtcMs = s.Number(),
            Shards = s.Random.Next(40),
            MachineReport = s.Random.Next(5),
            Knowledge = s.Bytes(),
            Classes = s.Coin() ? [0, 1002 + s.Random.Next(5)] : null,
            History = s.Coin() || s.Coin() ? new HistoryClaim(s.Number(), s.Number(), s.Number()) : null,
        },
        [typeof(Bundle)] = s => new Bundle(
            [new(s.Text(), s.Text(), s.Text(), s.Bytes()), new(s.Text(), "", "PE", s.Bytes())]),
        [typeof(OtherHistory)] = s => new OtherHistory(s.Number()),
        [typeof(RequestVote)] = s => new RequestVote(s.Number(), s.Number(), s.Number(), s.Coin(), s.Coin())
        {
            IsOrdered = s.Coin(),
            AsksLogEnd = s.Coin(),
        },
        [typeof(VoteReply)] = s => new VoteReply(s.Number(), s.Number(), s.Coin(), s.Coin(), s.Number())
        {
            LogEndTerm = s.Number(),
            IdleClockMs = s.Number(),
            LacksState = s.Coin(),
            Objects = s.Coin(),
            LogEndIndex = s.Coin() ? s.Number() : null,
            LostIndex = s.Number(),
            LostTerm = s.Number(),
        },
        [typeof(AppendEntries)] = s => new AppendEntries(
            s.Number(), s.Number(), s.Number(), s.Entries(), s.Number(), s.Number(), s.Number(), s.Number())
        {
            LeaseMs = s.Number(),
            IdleClockMs = s.Number(),
            Hashes = s.Reports(),
            IsCutOff = s.Coin(),
        },
        [typeof(AppendReply)] = s => new AppendReply(
            s.Number(), s.Coin(), s.Number(), s.Number(), s.Number(), s.Number(), s.Number())
        {
            LeaseMs = s.Number(),
            Hashes = s.Reports(),
        },
        [typeof(TimeoutNow)] = s => new TimeoutNow(s.Number()) { IsOrdered = s.Coin() },
        [typeof(ReadIndexRequest)] = s => new ReadIndexRequest(s.Number(), s.Number()),
        [typeof(ReadIndexReply)] = s => new ReadIndexReply(s.Number(), s.Number(), s.Number()),
        [typeof(InstallSnapshot)] = s => new InstallSnapshot(
            s.Number(), s.Header(), s.Number(), s.Bytes(), (uint)s.Number(), s.Number()),
        [typeof(SnapshotReply)] = s => new SnapshotReply(s.Number(), s.Number(), s.Number(), s.Coin(), s.Number()),
        [typeof(NodeBootstrapped)] = s => s.Bootstrap() with
        {
            StartIndex = s.Coin() ? s.Number() : null,
            FirstPosition = s.Number(),
            IsPlaced = s.Coin(),
        },
        [typeof(ReplicaDeleted)] = s => new ReplicaDeleted(s.Configuration()),
        [typeof(AllowFounding)] = s => new AllowFounding(s.Number()),
        [typeof(ListData)] = _ => ListData.Instance,
        [typeof(HostData)] = s => new HostData([$"/{s.Text()}"], [s.Node().Value, s.Node().Value]),
        [typeof(ShardsCounted)] = s =>
            new ShardsCounted(s.Random.Next()) { HasExisted = s.Coin(), KeyMarks = s.Coin() ? "1f query 'a'" : null },
        [typeof(FetchBackup)] = s =>
            new FetchBackup(s.Text(), s.Random.Next(), s.Number(), s.Number()) { MayBeStale = s.Coin() },
        [typeof(BackupPart)] = s => new BackupPart(s.Coin() ? s.Draw<LedgerSnapshot>() : null, s.Bytes(), s.Text()),
        [typeof(ReplicaPlaced)] = _ => new ReplicaPlaced(),
        [typeof(PlacementStored)] = s =>
            new PlacementStored(s.Number(), [s.Host(), s.Host()], [s.Shard()])
            {
                IsAlone = s.Coin(),
                AwaitsRebuild = s.Coin(),
            },
        [typeof(HostReport)] = s => new HostReport(s.Text(), s.Random.Next(), s.Node(), s.Number(), s.Number())
        {
            IsSetPlaced = s.Coin(),
            IsSteady = s.Coin(),
            MemoryRoom = s.Number(),
            DiskRoom = s.Number(),
            Hosts = [s.Host()],
            Heard = [s.Node(), s.Node()],
            Dead = [s.Node()],
            Entries = [s.Shard(), s.Shard()],
            Replicas = [s.Replica(), s.Replica()],
        },
        [typeof(ReplicaRequest)] = s =>
            new ReplicaRequest(s.Text(), s.Text(), s.Node(), s.OneOf<ShardStep>(), s.Number())
            {
                Members = s.Configuration(),
                BackupLevel = s.Random.Next(),
            },
        [typeof(ShardReport)] = s => new ShardReport(s.Text(), s.Configuration(), s.Number(), s.Text())
        {
            Hosts = s.Configuration(),
            LastTerm = s.Number(),
            Refusal = s.OneOf<ShardRefusal>(),
            Current = s.Configuration(),
            History = s.Number(),
        },
        [typeof(TermStarted)] = s => new TermStarted(s.Number()),
        [typeof(VoteCast)] = s => new VoteCast(s.Number(), s.Node()),
        [typeof(EntriesAppended)] = s => new EntriesAppended(s.Number(), s.Entries())
        {
            AfterTerm = s.Number(),
            Committed = s.Number(),
            LeaseMs = s.Coin() ? s.Number() : null,
            History = s.Joined(),
        },
        [typeof(RecoveryForced)] = s => new RecoveryForced(s.Configuration(), s.Text()),
        [typeof(LedgerSnapshot)] = s => new LedgerSnapshot(
            s.Bootstrap(), s.Number(), s.NodeOrNull(), s.Header(), s.Entries(), s.Bytes())
        {
            ImageNumber = s.Number(),
            PreviousImage = s.Number(),
            PreviousPosition = s.Number(),
            LeaseMs = s.Number(),
            IsFromLeader = s.Coin(),
            Shards = s.Random.Next(40),
            ChangesSince = s.Coin() ? s.Number() : null,
            Lost = s.Coin() ? new LostState(s.Number(), s.Number(), s.Number() | 1, s.Configuration()) : null,
            History = s.Joined(),
            TakenMs = s.Number(),
            IsSuspect = s.Coin(),
            Shapes = s.Random.Next(9) > 0 ? [1, .. s.Bytes().Span] : null,
            ReplayGeneration = s.Random.Next(3),
        },
        [typeof(ImagePart)] = s => new ImagePart(
            s.Coin() ? s.Header() : null, s.Number(), (uint)s.Number(), s.Bytes()),
        [typeof(HighWaterMark)] = s => new HighWaterMark(
            s.Number(), s.Number(), s.Number(), s.Number(), s.NodeOrNull(), s.Number(), s.Number())
        {
            DivergedAt = s.Coin() ? s.Number() : 0,
            IsCopy = s.Coin(),
            JournalInside = s.Coin() ? null : $"a{s.Text()}",
            LastMembers = s.Coin() ? null : s.Configuration(),
            Digest = s.Coin() ? null : new(s.Random.Next(9), s.Number(), s.Number(), s.Number(), (ulong)s.Number())
            {
                Sample = s.Coin() ? null : new(s.Number(), s.Random.Next(1, 2000), (ulong)s.Number()),
                Difference = s.Coin() ? null : new(s.Number() | 1, s.Number(), s.Coin()) { Finding = $"a{s.Text()}" },
                IsDisputed = s.Coin(),
                Shapes = s.Coin() ? [1, .. s.Bytes().Span] : null,
            },
        },
        [typeof(CallBatch)] = s => new CallBatch([s.Draw<ClientCall>(), s.Draw<ClientCall>()]),
        [typeof(ReturnBatch)] = s => new ReturnBatch([s.Draw<ClientReturn>(), s.Draw<ClientReturn>()]),
        [typeof(ClientCommand)] = s => new ClientCommand(s.Bytes())
        {
            Session = s.Number(),
            Sequence = s.Number(),
            Acknowledged = s.Number(),
        },
        [typeof(OpenSession)] = _ => OpenSession.Instance,
        [typeof(ClientCall)] = s => new ClientCall(
            s.Number(),
            (IClientRequest)s.DrawOneOf(t => t.IsAssignableTo(typeof(IClientRequest))
                && t != typeof(ClientCall) && t != typeof(CallBatch)),
            s.Random.Next(100_000),
            s.Coin())
        {
            TraceParent = s.TraceParent(),
            Version = s.Random.Next(1, 4),
            FrameBytes = s.Random.Next(),
            History = s.Number(),
            ShardNumber = s.Random.Next(40),
            Rights = s.Number(),
            Shards = s.Random.Next(40),
            WantsRelay = s.Coin(),
            DeadlineMs = s.Random.Next(),
        },
        [typeof(AnswerOffer)] = s => new AnswerOffer(s.Number(), s.Text(), s.Bytes(), s.Number(), s.Random.Next()),
        [typeof(FetchPart)] = s => new FetchPart(s.Number(), s.Coin() ? s.Number() : null),
        [typeof(AnswerPart)] = s => new AnswerPart(s.Number(), s.Number(), s.Bytes(), s.Coin()),
        [typeof(ReleaseAnswer)] = s => new ReleaseAnswer(s.Number()),
        [typeof(ClientReturn)] = s => new ClientReturn(s.Number(), (ClientAnswer)s.DrawOneOf(IsAnswer))
        {
            ReadsBatches = s.Coin(),
        },
        [typeof(ClientRead)] = s => new ClientRead(s.Bytes(), s.OneOf<ReadConsistency>())
        {
            MaxStalenessMs = s.Random.Next(100_000),
            MinIndex = s.Coin() ? s.Number() : null,
        },
        [typeof(GetStatus)] = _ => GetStatus.Instance,
        [typeof(CommandAnswer.Committed)] = s => new CommandAnswer.Committed(s.Number(), s.Number(), s.Bytes()),
        [typeof(CommandAnswer.NotCommitted)] = s => new CommandAnswer.NotCommitted(s.Text()),
        [typeof(CommandAnswer.Unknown)] = s => new CommandAnswer.Unknown(s.Text()),
        [typeof(CommandAnswer.Busy)] = s => new CommandAnswer.Busy(s.Text()),
        [typeof(CommandAnswer.NoSession)] = s => new CommandAnswer.NoSession(s.Text()),
        [typeof(CommandAnswer.MembersChanged)] = s => new CommandAnswer.MembersChanged(s.Number()),
        [typeof(CommandAnswer.NeedsUpgrade)] = s => new CommandAnswer.NeedsUpgrade(s.Text(), [s.Node(), s.Node()]),
        [typeof(CommandAnswer.StateFull)] = s => new CommandAnswer.StateFull(s.Text()),
        [typeof(CommandAnswer.Failed)] = s => new CommandAnswer.Failed(s.Number(), s.Number(), s.Text()),
        [typeof(EntrySkipped)] = s => new EntrySkipped(s.Number(), s.Text()),
        [typeof(CommandAnswer.Refused)] = s => new CommandAnswer.Refused(s.Text()),
        [typeof(CommandAnswer.Forgotten)] = s => new CommandAnswer.Forgotten(s.Text()),
        [typeof(ReadAnswer.Value)] = s => new ReadAnswer.Value(s.Bytes(), s.Number()),
        [typeof(ReadAnswer.Unavailable)] = s => new ReadAnswer.Unavailable(s.Text()),
        [typeof(ReadAnswer.Busy)] = s => new ReadAnswer.Busy(s.Text()),
        [typeof(NoAnswer)] = s => new NoAnswer(s.Text()),
        [typeof(RightsChanged)] = _ => RightsChanged.Instance,
        [typeof(ChangeMembership)] = s =>
            new ChangeMembership([.. s.Configuration().Members.Values], [s.Node(), s.Node()])
            {
                ExpectedConfigurationIndex = s.Coin() ? s.Number() : null,
                ChangedNode = s.NodeOrNull(),
                ExpectedConfiguration = s.Coin() ? s.Configuration() : null,
            },
        [typeof(TransferLeadership)] = s => new TransferLeadership(s.NodeOrNull()),
        [typeof(ChangeHold)] = s => new ChangeHold(s.Coin()),
        [typeof(ResetState)] = s => new ResetState(s.Node()),
        [typeof(TakeSnapshot)] = _ => TakeSnapshot.Instance,
        [typeof(GetBackup)] = _ => GetBackup.Instance,
        [typeof(ReadLog)] = s => new ReadLog(s.Number(), s.Random.Next(ReadLog.MaxCount)),
        [typeof(LogPage)] = s => new LogPage(s.Number(), s.Number(), s.Number(), s.Entries()),
        [typeof(GetStateHash)] = s => new GetStateHash(s.Number()),
        [typeof(StateHash)] = s => new StateHash(s.Number(), s.Hash()) { State = s.Hash() },
        [typeof(NodeStatus)] = s => s.Status(),
    };

    public static IEnumerable<Type> Types => Draws.Keys;

    /// <summary>Whether the type is stored on a disk. Then its bytes have a version and a checksum.</summary>
    public static bool IsRecord(Type type) =>
        type.IsSubclassOf(typeof(RaftEvent)) || type == typeof(ImagePart) || type == typeof(HighWaterMark);

    public object Draw(Type type) => Draws[type](this);

    public T Draw<T>() => (T)Draw(typeof(T));

    private static bool IsAnswer(Type type) =>
        type.IsSubclassOf(typeof(CommandAnswer)) || type.IsSubclassOf(typeof(ReadAnswer))
        || type == typeof(NodeStatus) || type == typeof(LogPage) || type == typeof(StateHash);

    private object DrawOneOf(Func<Type, bool> which)
    {
        var types = Types.Where(which).ToList();
        return Draw(types[Random.Next(types.Count)]);
    }
}
