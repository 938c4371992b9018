using System.Collections.Immutable;
using Raft.Actors.Machines;
using Raft.Persistence.Machine;
using Raft.Testing.Simulation;
using static Raft.Persistence.Machine.JournalOperation;
using static Raft.Persistence.Machine.JournalOutcome;

namespace Raft.Specs.Pure.Persistence;

/// <summary>
/// What a journal must do, as plain lists. It leaves open how far one step of a delete gets, and checks all else. An id
/// or a tag is known by its length.
/// </summary>
internal sealed record JournalModel
{
    private const long Ending = long.MaxValue;

    /// <summary>Limits that a few small events reach.</summary>
    public static readonly JournalLimits Limits =
        new() { DeleteStep = 2, UploadMs = 500, PageItems = 7, PageBytes = 400 };

    /// <summary>Each is the beginning of the next, and the first is empty.</summary>
    public static readonly ReadOnlyMemory<byte>[] Names =
        [.. Enumerable.Range(0, 3).Select(length => new byte[length])];

    public ImmutableArray<long> Highest { get; private init; } = [0, 0, 0];

    public ImmutableSortedDictionary<long, (byte[] Bytes, long Missing, long ClockMs)> Uploads { get; private init; } =
        ImmutableSortedDictionary<long, (byte[], long, long)>.Empty;

    /// <summary>The position of the last command.</summary>
    public long Position { get; private init; }

    /// <summary>It is <see cref="Ending"/> while a forgotten id may still have rows.</summary>
    private ImmutableArray<long> DeletedTo { get; init; } = [0, 0, 0];

    /// <summary>The position at which the life of each id has begun, or null without one.</summary>
    private ImmutableArray<long?> Born { get; init; } = [null, null, null];

    private JournalLives? Lives { get; init; }

    private ImmutableList<(long Offset, JournalEvent Event)> Events { get; init; } = [];

    private ImmutableList<PageItem> Ids { get; init; } = [];

    private ImmutableList<SaveSnapshot> Snapshots { get; init; } = [];

    private long LastOffset { get; init; }

    private int Epoch { get; init; }

    /// <summary>Checks the result of a command, and returns the state after it.</summary>
    public JournalModel After(
        CommandContext context, JournalLives? lives, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        var operations = JournalCommand.Read(command)!;
        var guards = operations.Select(one => lives is null ? null : one as Guard).Prepend(null);
        var before = this with
        {
            LastOffset = Math.Max(LastOffset, FloorAt(context)),
            Epoch = context.Epoch,
            Position = context.Index,
            Lives = lives,
        };
        return operations.Zip(guards, JournalResult.Read(result, operations.Count))
            .Aggregate(before, (model, one) => model.After(one.First, one.Second, one.Third, context.ClockMs));
    }

    /// <summary>Reads everything, page by page.</summary>
    public void Check(IStateMachine machine)
    {
        JournalQuery[] queries =
        [
            new(JournalRead.AllEvents), new(JournalRead.Ids),
            .. Names.SelectMany(name =>
                new JournalQuery[] { new(JournalRead.EventsOfId, name), new(JournalRead.EventsOfTag, name) }),
        ];
        foreach (var query in queries)
        {
            JournalPage? page = null;
            do
            {
                var next = query with { Range = new((page?.Reached ?? 0) + 1, long.MaxValue) };
                Check(next, page = machine.Ask(next));
            }
            while (page.Reached < page.End);
        }

        foreach (var id in Names)
            CheckSnapshots(machine, id);
    }

    /// <summary>Checks one page of events or ids.</summary>
    public void Check(JournalQuery query, JournalPage page)
    {
        var (name, isOfId) = (query.Name.Length, query.Kind == JournalRead.EventsOfId);
        var range = query.Range with { Most = page.Reached };
        // Until its delete has ended, an event may still be in the queries of all actors.
        var expected = query.Kind == JournalRead.Ids ? Ids.Where(id => range.Has(id.Number)) : Events
            .Where(one => isOfId ? one.Event.Id.Length == name && range.Has(one.Event.Number) : range.Has(one.Offset))
            .Where(one => query.Kind != JournalRead.EventsOfTag || one.Event.Tags.Any(tag => tag.Length == name))
            .Where(one => !IsDeleted(one.Event) || (!isOfId && page.Items.Any(item => item.Number == one.Offset)))
            .Select(one => new PageItem(one.Offset, one.Event.Bytes));
        var same = EqualityComparer<PageItem>.Create((a, b) => a.Number == b.Number && Same(a.Bytes, b.Bytes));
        Require(
            expected.SequenceEqual(page.Items, same) && page.End == (isOfId ? Highest[name] : LastOffset)
            && page.Reached <= Math.Min(page.End, query.Range.Most), "a wrong page", query);
    }

    private static bool Same(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) =>
        one.Span.SequenceEqual(other.Span);

    private static void Require(bool holds, string problem, object? subject)
    {
        if (!holds)
            throw new CheckFailed($"the journal has {problem} for {subject}");
    }

    /// <summary>Positions never repeat, and neither do offsets if each epoch's begin with a position.</summary>
    private long FloorAt(CommandContext context) => context.Epoch == Epoch ? 0
        : context.ClockedEpoch is null ? (long)context.Epoch << 40 : context.Index;

    private bool IsDeleted(JournalEvent one) => one.Number <= DeletedTo[one.Id.Length];

    private void CheckSnapshots(IStateMachine machine, ReadOnlyMemory<byte> id)
    {
        var query = new JournalQuery(JournalRead.Snapshot, id, Interval.All, Interval.All);
        foreach (var saved in Snapshots.Where(one => one.Id.Length == id.Length).OrderByDescending(one => one.Number))
        {
            Require(
                machine.Ask(query).Items is [var found, _] && SnapshotEntry.Read(found.Bytes) is var entry
                && (found.Number, entry.Ticks) == (saved.Number, saved.Ticks)
                && Same(saved.Bytes, entry.Parts.Numbers.SelectMany(Part).ToArray()), "a wrong snapshot", saved);
            query = query with { Range = Interval.Of(0, saved.Number - 1) };
        }

        Require(machine.Ask(query).Items.Count == 0, "a deleted snapshot", query);

        byte[] Part(long number) =>
            machine.Ask(new(JournalRead.Part, default, new(number, 0))).Items[0].Bytes.ToArray();
    }

    /// <summary>Checks the life of an operation's id, and then the operation.</summary>
    private JournalModel After(JournalOperation? operation, Guard? guard, JournalResult result, long clockMs)
    {
        if (operation is not IOfId { Id.Length: var id })
            return Within(operation, guard, result, clockMs);
        var isEnding = DeletedTo[id] == Ending;
        JournalOutcome? refusal =
            guard is null ? (isEnding && operation.MayGrow && result == new JournalResult(Fenced) ? Fenced : null)
            : guard.KnownAt < Lives!.Value.EpochStart || guard.KnownAt > Position ? Restored
            : Born[id] > guard.KnownAt || (Born[id] is null && operation is not Forget) ? Forgotten
            : null;
        if (refusal is null)
            return (isEnding && operation.MayGrow ? Ended(id) : this).Within(operation, guard, result, clockMs);
        Require(result.Outcome == refusal, "no refusal", (operation, guard, result));
        return this with { Uploads = Uploads.Remove((operation as SaveSnapshot)?.Upload ?? 0) };
    }

    private JournalModel Within(JournalOperation? operation, Guard? guard, JournalResult result, long clockMs)
    {
        var number = (operation as AddPart)?.Upload ?? (operation as RunUpload)?.Upload
            ?? (operation as SaveSnapshot)?.Upload ?? 0;
        var isUsable = Uploads.TryGetValue(number, out var upload) && (operation is AddPart || upload.Missing == 0);
        if (number != 0 && (!isUsable || (result.Outcome == Expired && clockMs - upload.ClockMs > Limits.UploadMs)))
            return If(result.Outcome == Expired, this);
        var without = this with { Uploads = Uploads.Remove(number) };
        return operation switch
        {
            Append one when one.After != Highest[one.Id.Length] =>
                If(result == new JournalResult(Fenced, Highest[one.Id.Length]), this),
            Append one => If(result.Outcome == Done, Store(one)),
            Guard when Lives is not null => If(result.Outcome == Done, this),
            Forget one => If(result.Outcome <= Unfinished, Without(one.Id.Length).EndedIf(one.Id.Length, result)),
            DeleteEvents one when DeletedTo[one.Id.Length] == Ending =>
                If(result.Outcome <= Unfinished, EndedIf(one.Id.Length, result)),
            DeleteEvents one => If(
                result.Outcome <= Unfinished && result.Number == Math.Min(one.UpTo, Highest[one.Id.Length]),
                Delete(one.Id.Length, result)),
            Purge =>
                result.Outcome == Done ? this with { Events = Events.RemoveAll(one => IsDeleted(one.Event)) } : this,
            DeleteSnapshots some => If(result.Outcome <= Unfinished, this with
            {
                Snapshots = Snapshots.RemoveAll(one => Same(one.Id, some.Id) && some.Numbers.Has(one.Number)
                    && some.Ticks.Has(one.Ticks) && (result.Outcome == Done || one.Number < result.Number)),
            }),
            SaveSnapshot save => If(result.Outcome == Done, without with
            {
                Snapshots = Snapshots.RemoveAll(one => Same(one.Id, save.Id) && one.Number == save.Number)
                    .Add(number == 0 ? save : save with { Bytes = upload.Bytes }),
            }),
            AddPart part when (number == 0 ? part.Expected : upload.Missing) is > 0 and var missing => If(
                result.Outcome == Done,
                this with
                {
                    Uploads = without.Uploads.Add(
                        result.Number, ([.. upload.Bytes ?? [], .. part.Bytes.Span], missing - 1, clockMs)),
                }),
            DropUpload drop => If(result.Outcome == Done, this with { Uploads = Uploads.Remove(drop.Upload) }),
            RunUpload => without.After(Read(upload.Bytes) as Append, guard, result, clockMs),
            _ => If(result.Outcome == Invalid, this),
        };

        JournalModel If(bool isRight, JournalModel next)
        {
            Require(isRight, "a wrong result", (operation, result));
            return next;
        }
    }

    private JournalModel Store(Append append) => this with
    {
        Highest = Highest.SetItem(append.Id.Length, append.Last),
        Born = Born.SetItem(append.Id.Length, Born[append.Id.Length] ?? Lives?.Position ?? 0),
        Events = Events.AddRange(append.Events.Select((one, i) => (LastOffset + 1 + i, one))),
        Ids = append.Events.Count == 0 || Ids.Exists(id => Same(id.Bytes, append.Id))
            ? Ids
            : Ids.Add(new PageItem(LastOffset + 1, append.Id)),
        LastOffset = LastOffset + append.Events.Count,
    };

    private JournalModel Without(int id) => this with
    {
        Highest = Highest.SetItem(id, 0),
        DeletedTo = DeletedTo.SetItem(id, Ending),
        Born = Born.SetItem(id, null),
        Ids = Ids.RemoveAll(one => one.Bytes.Length == id),
        Snapshots = Snapshots.RemoveAll(one => one.Id.Length == id),
    };

    private JournalModel EndedIf(int id, JournalResult result) => result.Outcome == Done ? Ended(id) : this;

    private JournalModel Ended(int id) => this with
    {
        DeletedTo = DeletedTo.SetItem(id, 0),
        Events = Events.RemoveAll(one => one.Event.Id.Length == id),
    };

    private JournalModel Delete(int id, JournalResult result) => this with
    {
        DeletedTo = DeletedTo.SetItem(id, Math.Max(DeletedTo[id], result.Number)),
        Events = Events.RemoveAll(
            one => result.Outcome == Done && one.Event.Id.Length == id && one.Event.Number <= result.Number),
    };
}
