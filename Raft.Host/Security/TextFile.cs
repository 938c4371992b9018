using Raft.Host.Configuration;

namespace Raft.Host.Security;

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
        LineEnds.Modern(Read(path, wrong)).Split('\n', StringSplitOptions.TrimEntries);
}
