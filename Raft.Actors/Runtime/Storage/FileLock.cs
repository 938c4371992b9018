using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>
/// A lock that one holder has at a time. The operating system releases it when the process ends, also after a crash.
/// A second file names the holder for the message of a refusal, because nobody else can read a locked file.
/// </summary>
internal sealed class FileLock : IDisposable
{
    private readonly FileStream _file;

    private FileLock(FileStream file) => _file = file;

    /// <summary>Takes the lock.</summary>
    /// <param name="path">The file, which is created if it does not exist. The other one ends with <c>.pid</c>.</param>
    /// <exception cref="InUseException">Another process has the lock, or this one has it already.</exception>
    /// <exception cref="IOException">The file cannot be created or locked, for example on a read-only disk.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not write there.</exception>
    public static FileLock Take(string path)
    {
        var holder = Path.ChangeExtension(path, ".pid");
        var file = NativeFiles.TryLock(path) ?? throw new InUseException(Read(holder));
        try
        {
            using var text = new StreamWriter(OwnFile.Open(holder, FileMode.Create, FileShare.ReadWrite));
            // In containers, every holder has the same process id.
            text.Write(FormattableString.Invariant($"{Environment.ProcessId}\n{Environment.MachineName}\n"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The lock holds without the name.
        }

        return new FileLock(file);
    }

    /// <summary>Whether somebody has the lock. Otherwise this takes it for a moment, and changes no file.</summary>
    /// <exception cref="IOException">The file cannot be locked.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not write there.</exception>
    public static bool IsHeld(string path)
    {
        if (!File.Exists(path))
            return false;
        using var file = NativeFiles.TryLock(path);
        return file is null;
    }

    public void Dispose() => _file.Dispose();

    private static string? Read(string holder)
    {
        try
        {
            using var text = new StreamReader(
                new FileStream(holder, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            return !uint.TryParse(text.ReadLine(), out var process) ? null
                : text.ReadLine() is { } host && host != Environment.MachineName ? $"process {process} on {host}"
                : $"process {process}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Somebody else has the lock.</summary>
    /// <param name="holder">Who that is, or null if it is not known.</param>
    public sealed class InUseException(string? holder)
        : IOException($"in use by another node{(holder is null ? "" : $" ({holder})")}");
}
