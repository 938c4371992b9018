using System.CommandLine;
using Raft.Actors.Client;
using Raft.Host.Configuration;
using Raft.Host.Migration;

namespace Raft.Host.Cli;

/// <summary>The arguments that select a backup of a cluster or a snapshot of etcd.</summary>
internal sealed class BackupOptions
{
    private const int BufferBytes = 16 << 10;

    private readonly Argument<string> _file = new("FILE")
    {
        Description = "A backup file, a folder with a log backup, or a snapshot of etcd 3.4 to 3.7",
    };

    private readonly Option<bool> _skipHash = new("--skip-hash-check")
    {
        Description = "Accept a snapshot of etcd that has no hash: a copy of its file member/snap/db",
    };

    /// <summary>Whether damage after the data of a backup is an error. Otherwise it is a warning.</summary>
    public bool IsStrict { get; init; }

    public void AddTo(Verb verb)
    {
        verb.Add(_file);
        verb.Add(_skipHash);
    }

    /// <summary>The name of the file.</summary>
    public string FileOf(ParseResult line) => line.GetValue(_file)!;

    /// <summary>Checks all data of all parts of a set.</summary>
    /// <exception cref="InvalidDataException">A part is damaged.</exception>
    public static void Check(ParseResult line, SetBackup set)
    {
        var progress = new ShardProgress(line, "checked", set.Parts.Count);
        foreach (var part in set.Parts)
        {
            set.Read(part).Dispose();
            progress.Report(part.Shard.Index + 1);
        }
    }

    /// <summary>
    /// Opens the file, checks all of it, and then runs the function for its kind. The parts of a set are checked when
    /// they are read. A backup that was made from a folder takes the place of the file.
    /// </summary>
    /// <exception cref="UsageException">The file cannot be read, or it is damaged.</exception>
    public async Task<int> With(
        ParseResult line, Func<Backup, StepProgress, Task<int>> ofBackup,
        Func<SetBackup, StepProgress, Task<int>> ofSet, Func<EtcdSnapshot, Task<int>> ofEtcd, FileStream? made = null)
    {
        var error = line.InvocationConfiguration.Error;
        var progress = new StepProgress(text => error.WriteLine($"raft: {text}"));
        try
        {
            await using var file = made ?? Open(FileOf(line));
            if (SetBackup.Begins(file))
                return await ofSet(SetBackup.Open(file), progress);
            if (!BoltFile.Begins(file))
            {
                using var backup = Backup.Open(file);
                backup.Image.Seek(0, SeekOrigin.End);
                if (BackupEnd.ProblemOf(file) is { } problem)
                    error.WriteLine(
                        IsStrict ? throw new InvalidDataException(problem) : $"raft: {FileOf(line)}: {problem}");
                backup.Image.Position = 0;
                return await ofBackup(backup, progress);
            }

            using var snapshot = EtcdSnapshot.Open(file, !line.GetValue(_skipHash), progress);
            foreach (var warning in snapshot.Warnings)
                error.WriteLine($"raft: {warning}");
            return await ofEtcd(snapshot);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UsageException($"{FileOf(line)}: {broken.Message}");
        }
    }

    /// <summary>Opens a file that can seek.</summary>
    public static FileStream Open(string path)
    {
        if (path.Length == 0)
            throw new UsageException("FILE is empty: add the name of the file");
        var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes);
        if (file.CanSeek)
            return file;
        file.Dispose();
        throw new IOException("is a pipe, and must be read more than once: save it in a file first");
    }
}
