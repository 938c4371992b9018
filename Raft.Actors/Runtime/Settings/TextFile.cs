namespace Raft.Actors.Configuration;

/// <summary>Reads small files that a setting or an option names.</summary>
internal static class TextFile
{
    private const long MaxBytes = 1 << 20;

    /// <summary>The whole text.</summary>
    /// <param name="path">The file.</param>
    /// <param name="wrong">Creates the exception for a problem.</param>
    public static string Read(string path, Func<string, Exception> wrong)
    {
        if (Directory.Exists(path))
            throw wrong("is a folder, not a file");
        try
        {
            if (new FileInfo(path) is { Exists: true, Length: > MaxBytes })
                throw wrong("is larger than 1 MiB");
            return File.ReadAllText(path);
        }
        catch (Exception broken) when (broken is FileNotFoundException or DirectoryNotFoundException)
        {
            throw wrong("there is no such file");
        }
        catch (UnauthorizedAccessException)
        {
            throw wrong($"cannot be read: permission denied for user {Environment.UserName}");
        }
        catch (IOException broken)
        {
            throw wrong($"cannot be read: {broken.Message}");
        }
    }

    /// <summary>Its lines, without spaces around them.</summary>
    public static IEnumerable<string> Lines(string path, Func<string, Exception> wrong) =>
        Read(path, wrong).Split(["\r\n", "\r", "\n"], StringSplitOptions.TrimEntries);

    /// <summary>A warning if every user of the machine can read a file with a secret; otherwise null.</summary>
    /// <param name="path">The file.</param>
    /// <param name="key">The setting that names it.</param>
    public static string? WarningIfOpen(string path, string key)
    {
        // A container has no other users, and every user can read its volumes.
        var inContainer = Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true";
        return !inContainer && !OperatingSystem.IsWindows() && File.Exists(path)
            && File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead)
                ? $"every user of this machine can read {path} ({key}): chmod 600 it"
                : null;
    }
}
