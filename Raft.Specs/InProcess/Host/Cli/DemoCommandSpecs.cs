using Raft.Host.Configuration;
using Raft.Host.Demo;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public sealed class DemoCommandSpecs : IDisposable
{
    private readonly TempFolder _data = TempFolder.Create("demo");

    public void Dispose() => _data.Dispose();

    [Theory]
    [InlineData("kill")]
    [InlineData("pause")]
    [InlineData("resume")]
    public async Task An_order_to_a_node_that_does_not_run_is_an_error(string order)
    {
        var node = new DemoNode(2, FreePort.Next(), FreePort.Next(), []);
        await using var control = await DemoControl.Start([node]);
        using var address = new DemoAddress(_data);
        address.Publish(control.Access, node.Address.ToString().TrimEnd('/'));

        Assert.Equal(
            new CliRun(2, "", "raft: node-2 does not run: raft demo start node-2 starts it\n"),
            await CliRun.Run("demo", order, "node-2", "--data", _data));
    }

    [Fact]
    public async Task A_second_demo_with_the_same_folder_is_refused_and_the_first_one_still_gets_orders()
    {
        var node = new DemoNode(2, FreePort.Next(), FreePort.Next(), []);
        await using var control = await DemoControl.Start([node]);
        using var first = new DemoAddress(_data);
        first.Publish(control.Access, "http://127.0.0.1:8001");

        using (var second = new DemoAddress(_data))
            Assert.Throws<UsageException>(() => second.Publish(control.Access, "http://127.0.0.1:8101"));

        Assert.Equal("http://127.0.0.1:8001", first.Read()?.Origin);
    }
}
