namespace Raft.Host.Demo;

/// <summary>The files of <c>hocon/</c> that the nodes of a demo start from. The program contains them.</summary>
internal static class DemoFiles
{
    private const string Name = "hocon";

    /// <summary>
    /// The folder of a clone, if it is in the current folder, so that the hints fit it. Otherwise this writes the files
    /// below the data folder.
    /// </summary>
    public static string Folder(string data) => File.Exists(Path.Combine(Name, "common.conf")) ? Name : WriteTo(data);

    /// <summary>Writes the files below a folder, and returns the folder that has them.</summary>
    public static string WriteTo(string data)
    {
        var program = typeof(DemoFiles).Assembly;
        Directory.CreateDirectory(Path.Combine(data, Name));
        foreach (var file in program.GetManifestResourceNames()
            .Where(file => file.StartsWith($"{Name}/", StringComparison.Ordinal)))
        {
            using var content = program.GetManifestResourceStream(file)!;
            using var written = File.Create(Path.Combine(data, file));
            content.CopyTo(written);
        }

        return Path.Combine(data, Name);
    }
}
