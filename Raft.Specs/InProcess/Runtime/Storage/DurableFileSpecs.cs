using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>What a change of files leaves behind. The specs of power failures check that it is on the disk.</summary>
public sealed class DurableFileSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("durable");

    public void Dispose() => _folder.Dispose();

    private string PathOf(string name) => Path.Combine(_folder, name);

    private string[] Names() =>
    [
        .. Directory.GetFileSystemEntries(_folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(_folder, path).Replace('\\', '/')).Order(StringComparer.Ordinal),
    ];

    [Fact]
    public void A_file_has_its_name_only_when_it_is_published()
    {
        using (var abandoned = new DurableFile.UnfinishedFile(PathOf("a"), replaces: false))
            abandoned.Stream.Write([1]);
        using var file = new DurableFile.UnfinishedFile(PathOf("b"), replaces: false);
        file.Stream.Write([2]);
        Assert.Matches(@"^b\.\w{8}\.part$", Assert.Single(Names()));

        file.Publish();

        Assert.Equal(["b"], Names());
        Assert.Equal([2], File.ReadAllBytes(PathOf("b")));
    }

    [Fact]
    public void Of_two_writers_of_one_file_each_publishes_only_its_own_content()
    {
        File.WriteAllText(PathOf("a"), "before");
        File.WriteAllText(PathOf("a.0123abcd.part"), "of a killed writer");
        File.SetLastWriteTimeUtc(PathOf("a.0123abcd.part"), DateTime.UtcNow.AddHours(-1));
        using var first = new DurableFile.UnfinishedFile(PathOf("a"), replaces: true);
        first.Stream.Write([1, 1]);

        using (var failing = new DurableFile.UnfinishedFile(PathOf("a"), replaces: true))
        {
            failing.Stream.Write([2]);
            first.Publish();
        }

        Assert.Equal(["a"], Names());
        Assert.Equal([1, 1], File.ReadAllBytes(PathOf("a")));
    }

    [Fact]
    public void A_new_file_does_not_replace_one_that_has_appeared_meanwhile()
    {
        using var file = new DurableFile.UnfinishedFile(PathOf("a"), replaces: false);
        File.WriteAllText(PathOf("a"), "other");

        Assert.ThrowsAny<IOException>(file.Publish);

        Assert.Equal("other", File.ReadAllText(PathOf("a")));
    }

    [Fact]
    public void Several_files_are_written_together_or_not_at_all()
    {
        File.WriteAllText(PathOf("old"), "before");
        Directory.CreateDirectory(PathOf("taken"));
        FileContent[] files =
            [new(PathOf("old"), [1], true, Replaces: true), new(PathOf("x/y/new"), [2], true, Replaces: false)];

        // Only the last rename fails.
        Assert.ThrowsAny<IOException>(() => DurableFile.WriteAll([.. files, new(PathOf("taken"), [3], true, true)]));
        Assert.Equal(["old", "taken"], Names());
        Assert.Equal("before", File.ReadAllText(PathOf("old")));

        DurableFile.WriteAll(files);
        Assert.Equal(["old", "taken", "x", "x/y", "x/y/new"], Names());
        Assert.Equal([1], File.ReadAllBytes(PathOf("old")));
    }

    [Processes.UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void A_replaced_file_keeps_its_rights_and_the_links_to_it()
    {
        const UnixFileMode Shared = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        DurableFile.Write(PathOf("key"), [1]);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(PathOf("key")));
        File.SetUnixFileMode(PathOf("key"), Shared);
        File.CreateSymbolicLink(PathOf("link"), "key");

        DurableFile.Write(PathOf("link"), [2]);

        Assert.Equal([2], File.ReadAllBytes(PathOf("key")));
        Assert.Equal(Shared, File.GetUnixFileMode(PathOf("key")));
    }
}
