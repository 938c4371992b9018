using System.CommandLine;
using Raft.Actors.Machines;
using Raft.Host.Api;
using Raft.Host.Cli;
using Raft.Host.Configuration;
using Raft.Specs.Pure.Tables.History;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli.History;

/// <summary>The commands on a backup folder whose schedule goes on rotating it.</summary>
public sealed class LiveFolderSpecs : HistoryBench, IDisposable
{
    private readonly TempFolder _path = TempFolder.Create("live-folder");
    private readonly StringWriter _output = new();
    private readonly ParseResult _line = CommandLine.Root().Parse(["verify", "x"]);
    private readonly string _newest;

    public LiveFolderSpecs()
    {
        (_line.InvocationConfiguration.Output, _line.InvocationConfiguration.Error) = (_output, _output);
        var (items, newest) = (Deploy<int>(), "");
        foreach (var time in (long[])[100, 200, 300])
        {
            newest = BackUp(time);
            Copy(time + 1);
            DoAt(time + 5, () => items.Set(1, (int)time));
            Copy(time + 10);
        }

        _newest = newest;
        foreach (var (name, bytes) in Folder.Bytes)
            File.WriteAllBytes(Path.Combine(_path, name), bytes);
    }

    public void Dispose()
    {
        _output.Dispose();
        _path.Dispose();
    }

    [Fact]
    public async Task Verify_goes_on_with_the_files_that_remain_and_lists_their_times()
    {
        var code = await AfterRotation(folder => Task.FromResult(new FolderReport(_line, folder, false).Run(null)));

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains($"can restore {RestorePoint.TextOf(201_000)} to", _output.ToString());
        Assert.Contains("2 full backups, of which 1 follow", _output.ToString());
    }

    [Fact]
    public async Task A_restore_names_the_rotation_if_it_needs_a_file_that_is_gone()
    {
        var refusal = await Assert.ThrowsAsync<UsageException>(() => AfterRotation(folder => RestoreAt(folder, 107)));

        Assert.Contains("The rotation of the backups has deleted", refusal.Message);
        Assert.DoesNotContain("TMPDIR", refusal.Message);
    }

    [Fact]
    public async Task Another_failure_is_not_blamed_on_it()
    {
        var full = await Assert.ThrowsAsync<UsageException>(
            () => AfterRotation(_ => throw new IOException("No space left on device")));

        Assert.DoesNotContain("rotation", full.Message);
        Assert.Contains("TMPDIR", full.Message);
    }

    [Fact]
    public async Task A_restore_of_a_later_time_does_not_notice_it() =>
        Assert.Equal(ExitCode.Done, await AfterRotation(folder => RestoreAt(folder, 207)));

    [Fact]
    public async Task A_restore_of_one_file_refuses_a_time()
    {
        var run = await CliRun.Run("restore", Path.Combine(_path, _newest), "--at", "2027-01-31T14:05Z");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("name the folder", run.Error);
    }

    private static async Task<int> RestoreAt(HistoryFolder folder, long seconds)
    {
        await using var backup = await folder.BackupAt(folder.Choose(null, null), new(seconds * 1000));
        return ExitCode.Done;
    }

    /// <summary>The oldest backup and its log go after the command has listed the folder.</summary>
    private Task<int> AfterRotation(Func<HistoryFolder, Task<int>> work) => HistoryFolder.With(
        _line, _path, folder =>
        {
            Folder.Trim(_newest, keep: 2);
            foreach (var name in Directory.GetFiles(_path).Select(Path.GetFileName).Except(Folder.Bytes.Keys))
                File.Delete(Path.Combine(_path, name!));
            return work(folder);
        },
        ExitCode.Interrupted, default);
}
