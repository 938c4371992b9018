using System.Diagnostics;
using System.Runtime.CompilerServices;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Testing.Schema;

namespace Raft.Testing;

/// <summary>Checks the next release of a <see cref="RaftTableMachine"/> before it is deployed.</summary>
public static class RaftCatalog
{
    private const string Accept = "RAFT_SCHEMA";
    private const int MaxShownLines = 20;

    /// <summary>
    /// Compares a release with a schema file that you check in, by the rules of the nodes. So a careless edit fails a
    /// test, and not the rollout. A sound change fails too, until you accept it: run the test once with the environment
    /// variable <c>RAFT_SCHEMA=accept</c>, which also creates the file.
    /// </summary>
    /// <param name="file">The path of the file, relative to the source file of the test.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <param name="source">The compiler passes this.</param>
    /// <exception cref="RaftCatalogException">
    /// The release does not fit the file, or the file needs a change or cannot be read. The message says what to do.
    /// </exception>
    public static void VerifySchema(string file, Func<RaftTableMachine> machine, [CallerFilePath] string source = "") =>
        CompareSchema(
            Path.GetFullPath(file, FolderOf(source)), machine, Environment.GetEnvironmentVariable(Accept) == "accept");

    /// <summary>
    /// Compares a release with the catalog in a backup, as a node does at its start. Then it runs the release's
    /// migrations on a scratch copy of all rows, in the folder for temporary files. It runs no handler.
    /// <para>
    /// It only names on the console the other rows that do not fit the release: those that it cannot read, or that have
    /// a null where it declares none.
    /// </para>
    /// </summary>
    /// <param name="backup">The path of a recent backup of the group, or of its whole set.</param>
    /// <param name="machine">Creates the state machine of the next release.</param>
    /// <exception cref="RaftCatalogException">The release would misread the data, or would fail at a row.</exception>
    /// <exception cref="InvalidDataException">The file is damaged, or is no backup of tables.</exception>
    public static void Verify(string backup, Func<RaftTableMachine> machine) =>
        Verify(backup, machine, _ => { }, Console.WriteLine, strict: false);

    /// <summary>Does the same with an output of your own, and can fail for rows that do not fit the release.</summary>
    /// <param name="backup">The path of a recent backup of the group, or of its whole set.</param>
    /// <param name="machine">Creates the state machine of the next release.</param>
    /// <param name="output">Gets the findings, and the progress about once a second.</param>
    /// <param name="strict">Whether a row that does not fit the release fails the test.</param>
    /// <exception cref="RaftCatalogException">The release would misread the data, or would fail at a row.</exception>
    /// <exception cref="InvalidDataException">The file is damaged, or is no backup of tables.</exception>
    public static void Verify(string backup, Func<RaftTableMachine> machine, Action<string> output, bool strict = true)
    {
        ArgumentNullException.ThrowIfNull(output);
        Verify(backup, machine, output, output, strict);
    }

    /// <summary>
    /// Lets a new group begin before the migrations and drops of its release, as if that had just been rolled
    /// out. So a test can see what waits for the switch, and can call <c>Activate</c>. Without this, a new group begins
    /// at the newest version.
    /// </summary>
    /// <param name="machine">A new state machine, which no node has yet.</param>
    /// <returns>The same object.</returns>
    public static TMachine BeforeActivation<TMachine>(TMachine machine)
        where TMachine : RaftTableMachine
    {
        ArgumentNullException.ThrowIfNull(machine);
        machine.FoundsAtOldest = true;
        return machine;
    }

    internal static void CompareSchema(string path, Func<RaftTableMachine> machine, bool accepts)
    {
        ArgumentNullException.ThrowIfNull(machine);
        using var release = machine();
        List<TableCatalog> stored;
        try
        {
            stored = File.Exists(path) ? SchemaFile.Read(File.ReadAllLines(path)) : [];
        }
        catch (FormatException wrong)
        {
            throw new RaftCatalogException($"{path} is no schema file: {wrong.Message}.");
        }

        // The file is compared as it would be written, so its line ends and comments make no difference.
        string[] before = stored is [] ? [] : [.. SchemaFile.Write(stored)];
        string[] after = [.. SchemaFile.Write(SchemaCheck.After(stored, release.Engine))];
        if (before.SequenceEqual(after))
            return;
        if (!accepts)
            throw new RaftCatalogException(
                (stored is [] ? $"{path} does not exist." : $"This release fits {path}, but the file must change.")
                + $" To accept that, run this test with the environment variable {Accept}=accept, and commit the file."
                + (stored is [] ? "" : Lacking(before, after, '-') + Lacking(after, before, '+')));
        File.WriteAllText(path, string.Concat(after.Select(line => $"{line}\n")));

        static string Lacking(string[] lines, string[] others, char mark) => string.Concat(lines.Distinct()
            .Where(line => line.Length > 0 && lines.Count(line.Equals) > others.Count(line.Equals))
            .Take(MaxShownLines).Select(line => $"\n{mark} {line}"));
    }

    /// <summary>A build for CI can rewrite the paths of sources. Then the folder of the project counts.</summary>
    private static string FolderOf(string source)
    {
        if (Path.GetDirectoryName(source) is { } own && Path.IsPathFullyQualified(own) && Directory.Exists(own))
            return own;
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !folder.EnumerateFiles("*.?sproj").Any())
            folder = folder.Parent;
        return folder?.FullName ?? AppContext.BaseDirectory;
    }

    private static void Verify(
        string backup, Func<RaftTableMachine> machine, Action<string> progress, Action<string> warn, bool strict)
    {
        ArgumentNullException.ThrowIfNull(machine);
        using var release = machine();
        using var file = File.OpenRead(backup);
        var set = SetBackup.Begins(file) ? SetBackup.Open(file) : null;
        foreach (var part in set?.Parts.Select(set.Read) ?? [Backup.Open(file)])
        {
            using (part)
            {
                var name = part.Group ?? "the tables";
                if (set?.Find(part.Group) is { } shard)
                    release.BecomeShard(shard.Shard);
                if (release.Engine.Inspect(part.OpenState()).Mismatch is { } why)
                    throw new RaftCatalogException($"This release would misread {name}. {why}");
                var report = Try(release.Engine, part, text => progress($"{name}: {text}"));
                if (report.Failures is [_, ..])
                    throw new RaftCatalogException(
                        $"The activation of this release would fail in {name}:{CopyReport.Listed(report.Failures)}");
                if (report.Unfit is [])
                    continue;
                var unfit = $"Some rows of {name} do not fit this release:{CopyReport.Listed(report.Unfit)}";
                warn(strict ? throw new RaftCatalogException(unfit) : unfit);
            }
        }
    }

    private static OfflineTrial Try(TableEngine release, Backup backup, Action<string> progress)
    {
        var (folder, shownAt) = (Directory.CreateTempSubdirectory("raft-verify-"), Stopwatch.GetTimestamp());
        var trial = new OfflineTrial(release, new ConsensusSettings().MaxCommandBytes, text =>
        {
            if (Stopwatch.GetElapsedTime(shownAt) < TimeSpan.FromSeconds(1))
                return;
            shownAt = Stopwatch.GetTimestamp();
            progress(text);
        });
        try
        {
            trial.Run(backup.OpenState(), folder.FullName);
            return trial;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}

/// <summary>A release does not fit the catalog of its tables. The message has the remedies.</summary>
public sealed class RaftCatalogException : Exception
{
    internal RaftCatalogException(string message)
        : base(message)
    {
    }
}
