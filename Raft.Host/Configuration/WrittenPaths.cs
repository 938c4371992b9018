namespace Raft.Host.Configuration;

/// <summary>Finds paths that HOCON reads in another way than a shell or Windows does.</summary>
internal static class WrittenPaths
{
    /// <summary>How to write a path of Windows.</summary>
    public const string Backslashes = @"in a path write / or \\ for each \, within double quotes";

    /// <summary>What is wrong with a path, or null. One that exists is right: a node may have its data there.</summary>
    /// <param name="path">The path in the setting.</param>
    /// <param name="resolve">Gives the path that the program would use.</param>
    public static string? ProblemOf(string path, Func<string, string> resolve)
    {
        var problem = path switch
        {
            _ when path.Any(char.IsControl) => $@"has a control character, such as \n or \t: {Backslashes}",
            ['\'', .., '\''] => "HOCON has no single quotes: use double quotes",
            ['\\', not '\\', ..] => @"begins with one \: write a share as //server/share, and a folder with its drive",
            "~" or ['~', '/' or '\\', ..] => "~ is not replaced by the home folder: write the whole path",
            _ => null,
        };
        return problem is null || (!path.Contains('\0', StringComparison.Ordinal) && Path.Exists(resolve(path)))
            ? null
            : problem;
    }
}
