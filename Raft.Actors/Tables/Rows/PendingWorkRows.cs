using System.Text;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>Stores <see cref="PendingWork"/> as rows, so that a result and a snapshot have only its changes.</summary>
internal static class PendingWorkRows
{
    /// <summary>The rows that lead from one state to another, which has noted what was touched.</summary>
    public static IEnumerable<Row> Between(PendingWork before, PendingWork after) =>
        ReferenceEquals(before, after) && after.Touched!.IsEmpty ? [] : Changes(before, after);

    /// <summary>The row of one of <see cref="PendingWork.Touched"/>.</summary>
    public static Row RowOf(object touched, PendingWork after) =>
        touched is EffectId id ? RowOf(id, after.EffectOf(id)) : RowOf((string)touched, after);

    private static IEnumerable<Row> Changes(PendingWork before, PendingWork after)
    {
        foreach (var touched in after.Touched!.Distinct())
            yield return RowOf(touched, after);
        if (before.UtcMs != after.UtcMs || before.Failures.Count != after.Failures.Count)
            yield return MetaRows.Key(MetaKind.Totals)
                .With(new CompactWriter().Number(after.UtcMs).Number(after.Failures.Count).Written);
        if (before.Failures == after.Failures)
            yield break;
        foreach (var gone in before.Failures.Latest.Except(after.Failures.Latest))
            yield return MetaRows.Key(MetaKind.Failure, gone.Index);
        foreach (var added in after.Failures.Latest.Except(before.Failures.Latest))
            yield return MetaRows.Key(MetaKind.Failure, added.Index).With(added.WriteTo(new()).Written);
    }

    /// <summary>
    /// Takes the changes in some rows. All removals come first, so that no limit is exceeded on the way.
    /// </summary>
    public static PendingWork Read(PendingWork work, Row[] rows) =>
        Array.Exists(rows, row => MetaRows.KindOf(row) is >= MetaKind.Totals and <= MetaKind.Effect)
            ? rows.Aggregate(rows.Aggregate(work, Without), With)
            : work;

    private static PendingWork Without(PendingWork work, Row row) => MetaRows.KindOf(row) switch
    {
        MetaKind.Timer => work.WithoutTimer(TimerOf(row)),
        MetaKind.Effect => work.WithoutEffect(EffectOf(row)),
        MetaKind.Failure => WithoutFailure(work, row.Number),
        _ => work,
    };

    private static PendingWork WithoutFailure(PendingWork work, long index) => work with
    {
        Failures = work.Failures with { Latest = work.Failures.Latest.RemoveAll(one => one.Index == index) },
    };

    private static PendingWork With(PendingWork work, Row row)
    {
        var (from, failures) = (new CompactReader(row.Value), work.Failures);
        return (row.IsDeleted ? null : MetaRows.KindOf(row)) switch
        {
            MetaKind.Timer => work.With(new PendingTimer(TimerOf(row), from.Signed(), from.Blob(), from.Flag())),
            MetaKind.Effect => work.With(new PendingEffect(EffectOf(row), row.Value)),
            MetaKind.Totals => work with { UtcMs = from.Number(), Failures = failures with { Count = from.Number() } },
            MetaKind.Failure => work with
            {
                Failures = failures with { Latest = failures.Latest.Add(UnhandledFailure.Read(ref from)) },
            },
            _ => work,
        };
    }

    private static Row RowOf(string name, PendingWork work)
    {
        var key = MetaRows.Key(MetaKind.Timer, 0, Encoding.UTF8.GetBytes(name));
        return work.TimerOf(name) is { } timer
            ? key.With(new CompactWriter().Signed(timer.DueMs).Blob(timer.Command.Span).Flag(timer.IsUtc).Written)
            : key;
    }

    private static Row RowOf(EffectId id, PendingEffect? effect)
    {
        var key = MetaRows.Key(MetaKind.Effect, id.Index, new CompactWriter().Number(id.Number).Written.Span);
        return effect is null ? key : key.With(effect.Effect);
    }

    private static string TimerOf(Row row) => Encoding.UTF8.GetString(row.Name.Span[1..]);

    private static EffectId EffectOf(Row row) => new(row.Number, new CompactReader(row.Name[1..]).Number());
}
