using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Data of versions 0.7.0 and 0.8.0 can have a fill, which computed a property in place. No release has its function,
/// so a leader ends it and leaves a reminder among the jobs. That goes with the old table at a migration's switch, with
/// a drop, or at an operator's request.
/// </summary>
/// <remarks>
/// A node of 0.8.0 takes the reminder for a job that is stuck for ever, so it reports the same problem and never runs
/// it. It must not resume the fill, which has missed the rows that were added meanwhile.
/// </remarks>
internal static class UnfinishedFills
{
    /// <summary>This comes first in each entry, so that no other job and no handler meets a fill.</summary>
    public static void End(TableTransaction tables)
    {
        if (!tables.Jobs.Any(job => job.Kind == JobKind.Fill))
            return;
        tables.SetJobs(tables.Jobs.Select(job => job.Kind == JobKind.Fill ? ReminderOf(job) : job));
        TableChore.NoteCompleteVersion(tables);
    }

    /// <summary>Removes the reminders of what lies within some paths.</summary>
    public static void Forget(TableTransaction tables, IEnumerable<string> paths) => tables.SetJobs(tables.Jobs.Where(
        job => job.Kind != JobKind.Unfilled || !paths.Any(path => TableCatalog.IsWithin(job.Subject, path))));

    /// <summary>A property without a reminder is no error, so that an operator can ask all shards, and again.</summary>
    /// <exception cref="CommandFailedException">The path names no property.</exception>
    public static string Accept(TableTransaction tables, string path)
    {
        var catalog = tables.Catalog;
        if (!catalog.Steps.Any(step => step.Kind == StepKind.Fill && step.Path == path)
            && (catalog.Root.Find(path) is not null || !catalog.Root.WithPaths().Any(part => part.Path == path)))
            throw new CommandFailedException($"there is no property {path}");
        Forget(tables, [path]);
        return $"{path} is accepted as it is";
    }

    public static Symptom SymptomOf(TableJob reminder) => new(
        ProblemCode.FillFailing, null,
        $"The {reminder} has ended early, so some rows may have the default or an old value.")
    {
        Advice = "No row is lost. Compute the property with a migration of its table. Or keep the rows as they are "
            + $"with raft tables --accept-fill {reminder.Subject}.",
    };

    private static TableJob ReminderOf(TableJob fill) => new(JobKind.Unfilled, fill.Id, fill.Subject, fill.Version)
    {
        RetryMs = TableJob.Never,
        Problems = ["a leader without Fill has ended this fill before its last row"],
    };
}
