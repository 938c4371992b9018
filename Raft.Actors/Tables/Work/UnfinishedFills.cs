using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Data of versions 0.7.0 and 0.8.0 can have a fill, which computed a property in place. No release has its function,
/// so a leader stops it for ever, and its job remains as a reminder. Nothing shows whether a later migration
/// computes the values, so the job goes only with a drop of its property, or at an operator's request. Until then, no
/// other step runs: it could copy the missing values elsewhere, or erase what they are computed from.
/// </summary>
/// <remarks>
/// A leader of 0.8.0 sees a fill that is stuck for ever, so it runs neither that nor a migration behind it. It must not
/// resume the fill, which has missed the rows that were added meanwhile.
/// </remarks>
internal static class UnfinishedFills
{
    private const string Accepting = "raft tables --accept-fill";
    private const string Ended = "a leader without Fill has ended this fill before its last row";

    /// <summary>This comes first in each entry, so that no other job and no handler meets a fill.</summary>
    public static void End(TableTransaction tables)
    {
        if (!tables.Jobs.Any(job => job.Kind == JobKind.Fill))
            return;
        var first = tables.Jobs.TakeWhile(job => job.Kind != JobKind.Fill).Count();
        if (tables.Jobs.Skip(first).All(job => job.Kind is not (JobKind.Fill or JobKind.Copy) || IsHeld(job)))
            return;
        tables.SetJobs(tables.Jobs.Select((job, at) => job.Kind switch
        {
            JobKind.Fill => ReminderOf(job),
            JobKind.Copy when at > first => job with { RetryMs = TableJob.Never },
            _ => job,
        }));
        TableChore.NoteCompleteVersion(tables);

        static bool IsHeld(TableJob job) => job.AwaitsFill || job.Problems is [Ended];
    }

    /// <summary>Only a drop of its property needs none of a fill's values.</summary>
    /// <exception cref="CommandFailedException">Another step would be activated.</exception>
    public static void Check(TableTransaction tables, ImmutableArray<TableStep> steps)
    {
        var open = tables.Jobs.Where(job => job.Kind == JobKind.Fill).Select(job => job.Subject).ToList();
        var other = steps.FirstOrDefault(
            step => step.Kind != StepKind.Drop || !open.Exists(path => TableCatalog.IsWithin(path, step.Path)));
        if (open is [var first, ..] && other is not null)
            throw new CommandFailedException(
                $"the step for {other.Path} must wait, because the fill of {first} has not reached all rows. If the "
                + $"next migration computes their values, or they can stay as they are, run {Accepting} {first}");
    }

    /// <summary>Removes the reminders within some paths. After the last one, the migrations behind them run.</summary>
    public static void Forget(TableTransaction tables, IEnumerable<string> paths)
    {
        var kept = tables.Jobs.RemoveAll(
            job => job.Kind == JobKind.Fill && paths.Any(path => TableCatalog.IsWithin(job.Subject, path)));
        var isOpen = kept.Any(job => job.Kind == JobKind.Fill);
        tables.SetJobs(kept.Select(job => job.AwaitsFill && !isOpen ? job with { RetryMs = 0 } : job));
    }

    /// <summary>A property without a reminder is no error, so that an operator can ask all shards, and again.</summary>
    /// <exception cref="CommandFailedException">The path names no property.</exception>
    public static string Accept(TableTransaction tables, string path)
    {
        var catalog = tables.Catalog;
        if (!tables.Jobs.Any(job => job.Kind == JobKind.Fill && job.Subject == path)
            && !catalog.Steps.Any(step => step.Kind == StepKind.Fill && step.Path == path)
            && (catalog.Root.Find(path) is not null || !catalog.Root.WithPaths().Any(part => part.Path == path)))
            throw new CommandFailedException($"there is no property {path}");
        Forget(tables, [path]);
        return $"{path} is accepted as it is";
    }

    /// <summary>The problem of a fill, or of a migration that waits behind one.</summary>
    public static Symptom SymptomOf(TableJob job) => job.AwaitsFill
        ? new(ProblemCode.FillFailing, null, $"The {job} waits, because it may read the values of an unfinished fill.")
        {
            Advice = "Correct the rows that lack them, or let the migration compute them. It begins after "
                + $"{Accepting}.",
        }
        : new(ProblemCode.FillFailing, null,
            $"The {job} has ended early, so some rows may have the default or an old value.")
        {
            Advice = "No row is lost. Let your next migration compute the property, or keep the rows as they are. "
                + $"No migration is activated until you run {Accepting} {job.Subject}.",
        };

    /// <summary>It has no table's id, because it must outlive the switch of a migration.</summary>
    private static TableJob ReminderOf(TableJob fill) => new(JobKind.Fill, Id: 0, fill.Subject, fill.Version)
    {
        RetryMs = TableJob.Never,
        Problems = [Ended],
    };
}
