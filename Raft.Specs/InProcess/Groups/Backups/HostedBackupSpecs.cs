using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Groups.Backups;

/// <summary>Backups on a schedule in a real host.</summary>
public sealed class HostedBackupSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_journal_goes_to_the_target_of_its_host_also_after_an_upload_has_hung()
    {
        var bucket = new Bucket { Hangs = true };
        await using var shop = new ShopCluster
        {
            IsJournal = true,
            Services = services => services.AddScoped<IRaftBackupTarget>(_ => bucket),
        };
        await File.WriteAllTextAsync(
            shop.Settings, """{ "raft": { "backup": { "every": "1s", "timeout": "2s" } } }""");
        await shop.Start();

        await Wait.Until("the page shows the failure", async () =>
            (await shop.Overview(0)).ToJsonString().Contains("backup-failing", StringComparison.Ordinal));
        bucket.Hangs = false;
        await Wait.Until("the problem ends", () => shop.Group(0).Problems().Count == 0);

        var (name, bytes) = bucket.Saved.First();
        var file = Path.Combine(shop.Folder, name);
        await File.WriteAllBytesAsync(file, bytes);
        Assert.Matches(@"^raft-\d{8}T\d{9}Z-journal\.raft$", name);
        Assert.Equal(0, (await CliRun.Run("verify", file)).Code);
    }

    [Fact]
    public void A_folder_beside_the_data_is_on_its_disk()
    {
        using var folder = TempFolder.Create("disks");

        Assert.True(Disks.AreSame(folder, Directory.CreateDirectory(Path.Combine(folder, "backups")).FullName));
        if (OperatingSystem.IsLinux())
            Assert.False(Disks.AreSame(folder, "/proc"));
    }
}
