using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Remoting;

namespace Raft.Actors.Hosting;

/// <summary>Tells the owner of an actor system, once, what a system of this library would have by default.</summary>
internal static class RemotingAdvice
{
    public const string Dispatcher = "akka.remote.use-dispatcher";

    private static readonly ConditionalWeakTable<ActorSystem, string> Told = [];

    public static void Give(ActorSystem system)
    {
        if (!Told.TryAdd(system, ""))
            return;
        var config = system.Settings.Config;
        if (config.GetBoolean(HostStop.Hook))
            system.Log.Info(
                "Akka.NET handles SIGTERM in this actor system, so its Raft nodes stop before the host has drained its "
                + "requests. Set akka.coordinated-shutdown.run-by-clr-shutdown-hook = off");
        var transport = Type.GetType(config.GetString("akka.remote.dot-netty.tcp.transport-class", ""));
        if (((ExtendedActorSystem)system).Provider.DefaultAddress.HasGlobalScope
            && !(typeof(RaftTcpTransport).IsAssignableFrom(transport)
                && config.GetString(Dispatcher) is Threads.NodeThreads.Own or Node.DirectDispatcher.Path))
            system.Log.Info(
                "A blocked thread pool would cut off the Raft nodes of this actor system, and with Akka's transport a "
                + "failed TLS handshake stops them. To prevent both, call WithRaftRemoting() in AddAkka");
    }
}
