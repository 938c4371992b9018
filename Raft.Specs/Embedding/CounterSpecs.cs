using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Raft.Specs.Docs;
using Raft.Specs.Host;
using Shop.Counting;

namespace Raft.Specs.Embedding;

/// <summary>The code in the README of the repository.</summary>
public sealed class CounterSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("counter");

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public void It_is_compiled_here()
    {
        var code = Plain(EmbeddingSpecs.Text("Counter.cs"));
        var blocks = Plain(Document.At("README.md").Text).Split("```csharp\n")[1..];

        Assert.Equal(2, blocks.Length);
        Assert.All(blocks, block => Assert.Contains(block.Split("```")[0], code, StringComparison.Ordinal));

        static string Plain(string text) => string.Join('\n', text.Split('\n').Select(line => line.Trim()));
    }

    [Fact]
    public async Task It_adds_and_has_its_sum_after_a_restart()
    {
        string[] settings =
        [
            "--raft:node=node-1", $"--raft:members:node-1=127.0.0.1:{FreePort.Next()}", $"--raft:dataFolder={_folder}",
            "--raft:hocon=akka.loglevel = OFF",
        ];

        for (var sum = 4L; sum <= 8; sum += 4)
        {
            var result = await CounterHost.Run(new HostApplicationBuilder(
                new HostApplicationBuilderSettings { Args = settings, DisableDefaults = true }));

            Assert.Equal(sum, result);
        }
    }
}
