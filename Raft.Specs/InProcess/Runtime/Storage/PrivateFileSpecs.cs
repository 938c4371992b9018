using System.Runtime.Versioning;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Processes;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Other users of the server cannot read a node's data.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class PrivateFileSpecs : JournalPlaceSpecs
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Group = Owner | UnixFileMode.GroupRead;

    [UnixFact]
    public async Task A_start_restricts_the_files_that_everyone_can_read_and_keeps_any_other_mode()
    {
        await Fill("bank", "journal.db");
        Assert.All(Directory.GetFiles(PathOf(""), "*.db"), file => Assert.False(IsPublic(file), file));
        File.SetUnixFileMode(PathOf("journal.db"), Group | UnixFileMode.OtherRead);
        File.SetUnixFileMode(PathOf("journal.db-wal"), Group | UnixFileMode.OtherRead);
        File.SetUnixFileMode(PathOf("snapshots.db"), Group);

        await using var host = Host("journal.db");
        Assert.Equal(2, await GroupHosts.Read(Start(host, "bank").Client));

        Assert.Equal(
            [Owner, Owner, Owner, Group],
            ((string[])["journal.db", "journal.db-wal", "journal.db-shm", "snapshots.db"])
                .Select(name => File.GetUnixFileMode(PathOf(name))));
    }

    [UnixFact]
    public async Task A_start_restricts_the_folders_with_the_state_after_a_copy_has_opened_them()
    {
        await Fill("bank", "journal.db");
        string[] own = ["snapshots.db-state", "snapshots.db-images", "set-aside"];
        foreach (var name in own.Append("wwwroot"))
            File.SetUnixFileMode(
                Directory.CreateDirectory(PathOf(name)).FullName,
                Owner | UnixFileMode.UserExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);

        await using var host = Host("journal.db");
        Assert.Equal(2, await GroupHosts.Read(Start(host, "bank").Client));

        Assert.Equal(["wwwroot"], own.Append("wwwroot").Where(name => IsPublic(PathOf(name))));
    }

    private static bool IsPublic(string file) => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead);
}
