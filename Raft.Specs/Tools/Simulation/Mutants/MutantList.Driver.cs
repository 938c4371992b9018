using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Specs.Pure.Core.Consensus;
using Raft.Specs.Pure.Core.Driver;
using Raft.Specs.Pure.Core.Recovery;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Mutants of the driver: the order of a turn, snapshots, clients and their calls.</summary>
internal static partial class MutantList
{
    private const string Verdicts = nameof(JournalVerdictSpecs);

    private static readonly IReadOnlyList<Mutant> OfTheDriver =
    [
        // ---- the order of a turn ----
        new("sends promises while the disk writes", nameof(NodeDriver),
            "_output.UpdateMembers(); _output.Send(turn.Requests);",
            "_output.UpdateMembers(); _output.Send(turn.Requests); _output.Send(turn.Promises);", "sofa-jraft#1245"),
        new("does not write at all", nameof(NodeDriver),
            "        if (events.Count == 0)\n        {\n            Finish(turn);",
            "        if (events.Count >= 0)\n        {\n            Finish(turn);"),
        new("takes the next message while the disk writes", nameof(NodeDriver),
            "while (_writing is null && !_isStopped && _inputs",
            "while (!_isStopped && _inputs"),
        new("does not go on with what came while the disk wrote", nameof(NodeDriver),
            "        Save(turn);\n        _isWorking = false;\n        Work();",
            "        Save(turn);\n        _isWorking = false;"),
        new("ends a turn when the first of two writes is done", nameof(NodeDriver),
            "        turn.Saved();\n        Save(turn);",
            "        turn.Saved();\n        Finish(turn);") { Seed = 523 },
        new("counts a write of several events as one", nameof(NodeDriver),
            "        Position += events.Count;",
            "        Position += 1;"),
        new("answers reads before it has applied", nameof(NodeDriver),
            "        if (!_output.Apply(turn.Committed))\n",
            "        foreach (var early in turn.Reads)\n            _server.Reads.Add(early.Ticket);\n"
                + "        if (!_output.Apply(turn.Committed))\n",
            "etcd#7331") { Seed = 15 },
        new("forgets who waits for a refusal", nameof(TurnOutput),
            "            requests.Answer(ticket, outcome, node.Now);\n",
            "            _ = outcome;\n"),
        new("never wakes for an election", nameof(NodeDriver),
            "            at = Earlier(at, Role.Wake.At);\n",
            "            at = Earlier(at, Role.Wake.At + TimeSpan.FromDays(1));\n"),
        new("wakes once and never again", nameof(NodeDriver),
            "        _timer.Forget();\n        _server.Reads.Continue();",
            "        _server.Reads.Continue();"),
        new("keeps parked requests when a leader is known", nameof(NodeDriver),
            "if (Role.Replica.Leader is not null && _requests.ParkedCount > 0)",
            "if (Role.Replica.Leader is null && _requests.ParkedCount > 0)") { Seed = 11 },

        // ---- reads during a write ----
        new("acknowledges the batch that it still writes", nameof(Follower),
            "true, _writesAfter, 0, 0,", "true, Log.LastIndex, 0, 0,"),
        new("answers a round in a term that it still writes", nameof(Role),
            "{ IsWritingBatch: true, ChangesRole: false }", "{ IsWritingBatch: true }")
        { IsForSpecs = true, Spec = nameof(ReadsDuringAWriteSpecs) },
        new("takes every write for that of a batch", nameof(Turn),
            "(_saved, IsWritingBatch) = (Events.Count, false);", "_saved = Events.Count;"),
        new("counts a round of another term during a write", nameof(Role),
            "received.Message.Term == Ledger.Term && ConcernsReads", "ConcernsReads")
        {
            IsForSpecs = true,
        },
        new("keeps its leadership by reads while its disk hangs", nameof(Role),
            " && took < Settings.HeartbeatInterval;", ";")
        { IsForSpecs = true, Spec = nameof(ReadsDuringAWriteSpecs) },
        new("answers a read with a condition before it has applied", nameof(Follower),
            "read is { MaxStalenessMs: 0, MinIndex: null or 0 };", "read is { MaxStalenessMs: 0 };")
        {
            IsForSpecs = true,
        },

        // ---- clients at a node ----
        new("answers a request twice", nameof(Requests),
            "if (!_waiting.Remove(ticket, out var waiter))",
            "if (!_waiting.TryGetValue(ticket, out var waiter))"),
        new("gives two requests one ticket", nameof(Requests),
            "_waiting[++_lastTicket] = new Waiter",
            "_waiting[_lastTicket = 1 + (_lastTicket + 1) % 2] = new Waiter"),
        new("lets a parked request wait for ever", nameof(Requests),
            "        if (now < DueAt)\n            return;",
            "        if (now < DueAt || DueAt > TimeSpan.Zero)\n            return;"),
        new("serves commands that only a leader may take", nameof(RequestServer),
            "        if (node.Role is Leader || IsServedByAnyNode(call.Request))",
            "        if (node.Role is Leader || call.IsForwarded || IsServedByAnyNode(call.Request))"),

        new("forwards a request that was forwarded", nameof(RequestServer),
            "else if (call.IsForwarded)", "else if (call.Call < 0)"),

        // ---- snapshots ----
        new("a snapshot stands for events that came after it", nameof(KeptSnapshots),
            "(record, node.Position)",
            "(record, node.Position + 2)", "openraft#2116") { Seed = 10 },
        new("a snapshot forgets the entries behind its image", nameof(SnapshotWriter),
            "Describe(header, node.Ledger.TailAfter(index), numbers.Next(), since)",
            "Describe(header, [], numbers.Next(), since)") { Seed = 10 },
        new("deletes the events behind the latest snapshot", nameof(KeptSnapshots),
            "_events.DeleteUpTo(_previous.Position);",
            "_events.DeleteUpTo(saved.Position + 3);") { Seed = 10 },
        new("deletes the latest snapshot with the old ones", nameof(KeptSnapshots),
            "DeleteBefore(_previous.Position);",
            "effects.DeleteSnapshots(saved.Position);") { Seed = 11 },
        new("believes the leader's image before the machine has it", nameof(SnapshotManager),
            "_restorer.Restore(Latest!, () => Restored(install)); return null;",
            "return Restored(install);"),
        new("sends another part of the image than it was asked for", nameof(ImageSender),
            "image.Position = wanted.Offset;",
            "image.Position = wanted.Offset / 2;") { Seed = 11 },
        new("compacts the log beyond its snapshot", nameof(SnapshotManager),
            "new(latest, _pace.RetainFrom(latest.Index, Whole.Kept))",
            "new(latest, latest.Index + 5)") { Seed = 226 },
        new("reports a part of an image before it is stored", nameof(SnapshotInstaller),
            "        _parts.Add(part);\n",
            "        _parts.Add(part with { Data = part.Data[..(part.Data.Length / 2)] });\n"),
        new("a restart forgets the state behind the log", nameof(MachineRestorer),
            "replaced = ReadOrReplace(kept.Record!);",
            "replaced = null;") { Seed = 10 },
        new("writes a part of the leader's image at a wrong place", nameof(SnapshotInstaller),
            "            _image.Position = part.Offset;\n",
            "            _image.Position = part.Offset / 2;\n") { Seed = 11 },
        new("writes a wrong checksum for its image", nameof(IImageStore),
            "(written.Length, Crc32C.Of(written))",
            "(written.Length, Crc32C.Of(written) + 1)"),

        // ---- a state on the disk ----
        new("changes the state on the disk before the snapshot is durable", nameof(SnapshotManager),
            "Save(taken,",
            "_changes.Commit(); Save(taken,") { Seed = 16 },
        new("a restart forgets the changes of the snapshot", nameof(StateOnDisk),
            "                _durable!.Resume(image, position);\n",
            "                _ = image;\n") { Seed = 10 },
        new("takes the next snapshot before the disk has the changes of the last one", nameof(SnapshotManager),
            "SnapshotStage.Idle : SnapshotStage.Committing",
            "SnapshotStage.Idle : SnapshotStage.Idle") { Seed = 106 },
        new("sends the state before the last snapshot", nameof(WholeImages),
            "if (_writing is not null || changes.IsBusy || latestSnapshot",
            "if (_writing is not null || latestSnapshot") { Seed = 2249 },

        new("a restart deletes the leader's image that is in force", nameof(KeptSnapshots),
            "numbers.Found(snapshot.ImageNumber, snapshot.PreviousImage);",
            "numbers.Found(snapshot.PreviousImage);")
        { IsForSpecs = true, Spec = nameof(ReadsDuringAWriteSpecs) },
        new("deletes more events than its snapshots stand for", nameof(EventCleaner),
            "Math.Min(DeletedUpTo + EventsPerStep, _target)",
            "DeletedUpTo + EventsPerStep") { Seed = 11 },
        new("applies an entry that is to be passed over", nameof(Ledger),
            "case EntrySkipped skipped: Log.Skip(skipped.Index); break;",
            "case EntrySkipped: break;"),
        new("does not send lost chunks again", nameof(SnapshotSender),
            "if (progress.Transfer is not { } transfer || !transfer.IsOverdue(turn.Now, replica.Settings))",
            "if (progress.Transfer is not { } transfer || transfer.Next >= 0)"),

        // ---- a journal that lost its last events ----
        new("does not notice what its journal lost", nameof(JournalLossDetector),
            "_found = mark;", "_found = mark; if (mark.Position > 0) return null;"),
        new("takes a longer copy of its journal that lacks its vote", nameof(JournalLossDetector),
            " && MissingTermAndVote(mark).Count == 0", "") { IsForSpecs = true, Spec = nameof(JournalLossSpecs) },
        new("takes a longer copy of its journal that lacks its entries", nameof(JournalLossDetector),
            ">= node.Ledger.Term", "> node.Ledger.Term") { IsForSpecs = true, Spec = nameof(JournalLossSpecs) },
        new("takes the log that a repair gave up for a loss of its journal", nameof(StateRepair),
            "Stored?.Lost?.End ?? default", "default") { IsForSpecs = true, Spec = nameof(StateRepairSpecs) },
        new("excuses a loss of its journal with an earlier repair", nameof(StateRepair),
            "IsPending ? (long", "Stored?.Lost is not null || IsPending ? (long")
        { IsForSpecs = true, Spec = nameof(StateRepairSpecs) },
        new("marks no vote while its journal lacks entries", nameof(JournalLossDetector),
            "? HasVote :", "? true :") { IsForSpecs = true, Spec = nameof(JournalLossSpecs) },
        new("gives again the vote that its journal lost", nameof(JournalLossDetector),
            "            lost.Add(new VoteCast(mark.Term, vote));\n",
            "            _ = vote;\n"),
        new("forgets at the next restart that its journal lost anything", nameof(JournalLossDetector),
            "            images.SaveMark(mark with { Position = long.MaxValue });\n",
            "            _ = mark;\n") { IsForSpecs = true, Spec = nameof(JournalLossSpecs) },
        new("votes as if its mark had all that it lost", nameof(LostEntries),
            "= (Unknown, marked)", "= (End, marked)") { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("withholds no vote after a loss", nameof(NodeDriver),
            "replica.Lost.AwaitBound(_start.Lost.LastMembers);", "_ = replica;")
        { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("withholds its vote at its peers' old addresses", nameof(RecoveryEvents),
            "moved.Count > 0", "moved.Count < 0") { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("withholds no vote after a tool's event has filled the gap", nameof(RecoveryEvents),
            "mark.Position > position ?", "position < 0 ?") { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("withholds its vote, and counts for its shard's majority", nameof(RecoveryPlan),
            "gone = lost is not null ?", "gone = marked is not null ?")
        { IsForSpecs = true, Spec = nameof(RecoveryPlanSpecs) },
        new("votes before a leader has sent it all committed entries", nameof(LostEntries),
            "((term, committed), term)", "((term, 0 * committed), term)")
        { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("ignores the longest log that the voters have reported", nameof(LostEntries),
            "Bound = _longestSound;", "Bound = End;") { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("continues without entries that a majority has lost", nameof(LostEntries),
            "_damaged.Count > 0 &&", "_damaged.Count < 0 &&") { IsForSpecs = true, Spec = nameof(LostEntriesSpecs) },
        new("asks the voters of its shortened log", nameof(LostEntries),
            "_marked is not null && AreMissing", "_marked is not null && LacksState")
        { IsForSpecs = true, Spec = nameof(LaggingMarkSpecs) },
        new("stays silent if its journal has lost all its entries", nameof(Founding),
            "&& replica.Lost.ReliesOnMark", "&& replica.Lost.LacksState")
        { IsForSpecs = true, Spec = nameof(LostEntriesSpecs) },
        new("takes an outdated copy of its journal", nameof(JournalStamp),
            " && found.Generation >= Generation", "") { IsForSpecs = true, Spec = Verdicts },
        new("takes a short copy of its journal", nameof(JournalFacts),
            "(IsMarked && Highest > 0)", "Highest > 0") { IsForSpecs = true, Spec = Verdicts },
        new("takes an empty journal after its own was missing", nameof(JournalFacts),
            "(IsMarked && Highest > 0)", "IsMarked") { IsForSpecs = true, Spec = Verdicts },
        new("takes a refused journal once its folder is empty", nameof(JournalFacts),
            "!WasRefused && ", "") { IsForSpecs = true, Spec = Verdicts },
        new("takes an old journal after its deletion", nameof(JournalFacts),
            "!WasRefused && !IsUnlikeNote", "!WasRefused") { IsForSpecs = true, Spec = Verdicts },
        new("continues its snapshot with a former replica's events", nameof(EventOrigin),
            "disk.Incarnation != _incarnation",
            "disk.Incarnation == _incarnation") { IsForSpecs = true, Spec = nameof(EventOriginSpecs) },
        new("takes a short journal in its folder for its own", nameof(JournalFacts),
            "mark.JournalInside != journal",
            "mark.JournalInside == journal") { IsForSpecs = true, Spec = Verdicts },
        new("stands for election without what its disk lost", nameof(Replica),
            "!IsStopping && !Installing && !LacksEntries", "!Installing"),

        // ---- exactly once ----
        new("an answer that was given is given up at once", nameof(Sessions),
            "        while (_answerBytes > MaxAnswerBytes)",
            "        while (_byAge.Count > 1)"),
        new("a forgotten answer means that the command is new", nameof(Sessions),
            "return entry.Sequence < session.DroppedBelow\n",
            "return entry.Sequence < 0\n") { Seed = 277 },

        new("answers the retry of a command that failed as if it were done", nameof(Sessions),
            "public CommandAnswer ToAnswer() => IsFailure",
            "public CommandAnswer ToAnswer() => IsFailure && Index < 0") { Seed = 173 },

        // ---- a client's calls ----
        new("a lost session makes a command in doubt a new one", nameof(ClientCalls),
            "        _session.Lost(command.Session);\n        if (call.IsInDoubt)",
            "        _session.Lost(command.Session);\n        if (call.Number < 0)") { Seed = 280 },
        new("forgets that an earlier try may be applied", nameof(PendingCall),
            "public bool IsInDoubt => _mayBeApplied || Unanswered > 0;",
            "public bool IsInDoubt => Unanswered > 0;") { Seed = 32 },
        new("gives two commands one number", nameof(SessionNumbers),
            "Sequence = ++_lastTaken,",
            "Sequence = Math.Max(1, _lastTaken++),"),
        new("Busy ends a call although an earlier try is in doubt", nameof(ClientCalls),
            "            case CommandAnswer.Busy or CommandAnswer.StateFull when call.IsInDoubt:\n",
            "            case CommandAnswer.Busy or CommandAnswer.StateFull when call.Number < 0:\n") { Seed = 79 },
        new("sends a retry under another number", nameof(ClientCalls),
            "            call.Request = _session.Number(command);",
            "            call.Request = _session.Number(command with { Session = 0 });"),
        new("never sends again", nameof(ClientCalls),
            "WakeFor(call, call.MayBeSent && again < call.Until ? again : call.Until + Grace);",
            "WakeFor(call, call.Until + Grace + TimeSpan.FromDays(1));"),

        // ---- feature levels ----
        new("appends a command that a member cannot apply", nameof(FeatureLevels),
            "if (behind.Count == 0)", "if (behind.Count < 99)") { Seed = 9 },
        new("never raises the feature level of the log", nameof(FeatureLevels),
            "=> !OfLog.Covers(needed);", "=> needed.Machine > 99;") { Seed = 9 },
        new("raises the library's level above a member's", nameof(FeatureLevels),
            "missing = level.Beyond(OfLog);", "missing = level.Beyond(OfLog) with { Library = 0 };")
        { IsForSpecs = true, Spec = nameof(FeatureLevelSpecs) },
        new("lowers the library's level when it raises the machine's", nameof(LogAppender),
            ".And(replica.Levels.OfLog)", "") { IsForSpecs = true, Spec = nameof(FeatureLevelSpecs) },
        new("waits for a voter that has never started", nameof(FeatureLevels),
            "aboveFloor.Library > 0 && ", "") { IsForSpecs = true, Spec = nameof(FeatureLevelSpecs) },
        new("takes a voter that has never started for the newest library", nameof(FeatureLevels),
            "aboveFloor.Library > 0", "aboveFloor.Library < 0") { IsForSpecs = true, Spec = nameof(FeatureLevelSpecs) },
        new("believes its own time of day", nameof(WallClock), "offsetMs) ? 1 : 0)", "offsetMs) ? 1 : 1)"),
        new("trusts the levels from before its election", nameof(Candidate), "replica.Levels.Forget();", "")
        {
            IsForSpecs = true,
        },
        new("raises the level before the members have answered a new leader", nameof(FeatureLevels),
            "if (isNewLeader && members", "if (needed.Machine < 0 && members")
        { IsForSpecs = true, Spec = nameof(ReadsDuringAWriteSpecs) },
        new("takes a silent member for a new one", nameof(FeatureLevels),
            "out var member) ? member.Levels", "out var member) ? new(2, 1)") { Seed = 141 },
    ];
}
