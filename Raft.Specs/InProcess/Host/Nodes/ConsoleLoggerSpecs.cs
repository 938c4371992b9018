using Akka.Event;
using Akka.Remote;
using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>Akka's log lines on the console of a node.</summary>
public sealed class ConsoleLoggerSpecs
{
    [Theory]
    [InlineData("Disassociated", false)]            // the node logs which peer it lost
    [InlineData("the port is in use", true)]
    public void An_error_of_Akka_Remote_is_on_the_console_unless_it_is_only_a_lost_connection(string text, bool isShown)
    {
        var error = new Error(new InvalidOperationException(text), "remoting", typeof(RemoteActorRef), text);

        Assert.Equal(isShown, ConsoleLogger.IsImportant(error));
    }

    [Fact]
    public void A_lost_connection_is_not_on_the_console_either_if_a_supervisor_logs_it() => Assert.False(
        ConsoleLogger.IsImportant(new Error(null, "akka://raft/system", typeof(string), "Disassociated")));

    [Fact]
    public void A_warning_of_Akka_Remote_is_not_on_the_console()
    {
        Assert.False(ConsoleLogger.IsImportant(new Warning("remoting", typeof(RemoteActorRef), "gated")));
        Assert.True(ConsoleLogger.IsImportant(new Warning("journal", typeof(string), "slow")));
    }
}
