// A journal whose three members find each other with Akka.Management. Start it with --node=1, --node=2 and --node=3.
#:sdk Microsoft.NET.Sdk.Web
#:package Akka.Cluster.Hosting@1.5.75
#:package Akka.Management@1.5.73
#:package RaftAkka.AspNetCore@0.*
#:package RaftAkka.Persistence@0.*
#:property PublishAot=false
using Akka.Cluster.Hosting;
using Akka.Discovery.Config.Hosting;
using Akka.Hosting;
using Akka.Management;
using Akka.Management.Cluster.Bootstrap;
using Akka.Remote.Hosting;
using Raft.Actors.Hosting;
using Raft.Persistence;

var builder = WebApplication.CreateBuilder(args);
var (node, ports) = (builder.Configuration.GetValue("node", 1), builder.Configuration.GetValue("ports", 8300));
var (host, raft) = ("127.0.0.1", builder.Configuration.GetSection("raft"));
builder.WebHost.UseUrls($"http://{host}:{ports + node}");
raft["node"] = $"node-{node}";
raft["dataFolder"] ??= $"../data/discovery-{node}";
raft["autopilot:founder"] = $"{host}:{ports + 11}";

builder.Services.AddAkka("shop", akka => akka
    .WithRemoting(host, ports + 10 + node)
    .WithRaftRemoting()
    .WithClustering(new ClusterOptions { Roles = ["raft"] })
    .WithAkkaManagement(host, ports + 20 + node, host)
    .WithClusterBootstrap(bootstrap =>
    {
        bootstrap.ContactPointDiscovery.ServiceName = "shop";
        bootstrap.ContactPointDiscovery.RequiredContactPointsNr = 3;
        bootstrap.ContactPoint.FilterOnFallbackPort = false;        // only because the three share a host
    })
    .WithConfigDiscovery(discovery => discovery.Services.Add(new()
    {
        Name = "shop",
        Endpoints = [$"{host}:{ports + 21}", $"{host}:{ports + 22}", $"{host}:{ports + 23}"],
    }))
    .WithRaftPersistence(raft));

var app = builder.Build();
app.MapRaft("/raft").AllowAnonymous();
app.Run();
