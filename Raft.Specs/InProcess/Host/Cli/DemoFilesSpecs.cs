using Raft.Host.Demo;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public sealed class DemoFilesSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("demo-files");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_data_folder_that_cannot_be_created_is_a_usage_error()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "file"), "");

        var demo = await CliRun.Run("demo", "--data", Path.Combine(_folder, "file", "data"));

        Assert.Equal(2, demo.Code);
        Assert.EndsWith("Use a folder that you may write.\n", demo.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_program_contains_all_configurations_of_the_clone()
    {
        DemoFiles.WriteTo(_folder);

        Assert.Equal(Read(Repository.Root), Read(_folder));

        static IEnumerable<string> Read(string root) => Directory.GetFiles(Path.Combine(root, "hocon"), "*.conf")
            .Order(StringComparer.Ordinal).Select(file => $"{Path.GetFileName(file)} {File.ReadAllText(file)}");
    }
}
