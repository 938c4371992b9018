using Akka.Configuration;
using Raft.Actors.Security;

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

    /// <summary>Makes a file with a secret private. Returns a warning if it was not; otherwise null.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="key">The setting that names the file, if it is set.</param>
    /// <exception cref="RaftConfigException">Every user of the machine can still read it.</exception>
    public static string? KeepSecret(Config config, string key)
    {
        // A container has no other users, and every user can read its volumes.
        if (Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true"
            || config.GetString(key, "") is not { Length: > 0 } path || !File.Exists(path) || !OwnFile.IsPublic(path))
            return null;
        return OwnFile.Restrict(path)
            ? $"every user of this machine could read {path} ({key}), so it is now private. Replace it if you do not "
                + "trust them"
            : throw new RaftConfigException(
                key, path,
                $"every user of this machine can read it: chown it to {Environment.UserName}, and chmod 600 it");
    }
}
