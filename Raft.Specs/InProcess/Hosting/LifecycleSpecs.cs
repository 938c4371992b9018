using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Remoting;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>A node starts, serves and stops with its application alike, whichever call has added it.</summary>
public sealed class LifecycleSpecs : IDisposable
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";
    private const TaskCreationOptions Later = TaskCreationOptions.RunContinuationsAsynchronously;

    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly int _port = FreePort.Next();

    public enum Way
    {
        AddRaftGroup,
        AddRaftGroupAfterAddAkka,
        WithRaftGroup,
        WithRaftShards,
    }

    public static TheoryData<Way> Ways => new(Enum.GetValues<Way>());

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Ways))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_request_before_the_start_works_and_disposal_stops_the_node(Way way)
    {
        using (var first = Build(way))
        {
            Assert.Equal(4, await Deposit(first));
            await first.StartAsync();
            Assert.False(SystemOf(first).Settings.Config.GetBoolean(Hook));
        }

        using var next = Build(way);            // it needs the port and the lock of the first
        Assert.Equal(8, await Deposit(next));
    }

    [Fact]
    public async Task The_node_serves_a_service_that_stops_after_it_in_the_order_of_the_host()
    {
        var last = new LastWords();
        using var host = Build(Way.AddRaftGroup, services => services.AddHostedService(_ => last));
        last.Say = () => Deposit(host);
        await host.StartAsync();
        var group = host.Services.GetRequiredService<RaftGroup>();

        await host.StopAsync();

        Assert.Equal((4, true), (last.Result, group.Stopped.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_in_progress_can_write_also_if_the_host_stops_Akka_before_its_web_server(bool atOnce)
    {
        var (url, entered) = ($"http://127.0.0.1:{FreePort.Next()}/", new TaskCompletionSource(Later));
        using var host = new HostBuilder()
            .ConfigureHostOptions(options => options.ServicesStopConcurrently = atOnce)
            .ConfigureWebHost(web => web.UseKestrel().UseUrls(url).Configure(app => app.Run(Serve)))
            .ConfigureServices(services => services.AddRaftClient<Bank>("bank").AddAkka("shop", akka => akka
                .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).WithRaftGroup<Bank>("bank", Section())))
            .Build();
        await host.StartAsync();
        using var http = new HttpClient();
        var reply = http.GetStringAsync(new Uri(url));
        await entered.Task.WaitAsync(Wait.Limit);

        await host.StopAsync();

        Assert.Equal("4", await reply);

        async Task Serve(HttpContext request)
        {
            // The server closes its port when it begins to drain.
            entered.SetResult();
            await Wait.Until("the server drains", async () => await Record.ExceptionAsync(Connect) is not null);
            await request.Response.WriteAsync(
                $"{await request.RequestServices.GetRequiredService<IRaftClient<Bank>>().Send(new Deposit("ana", 4))}");
        }

        async Task Connect()
        {
            using var socket = new System.Net.Sockets.TcpClient();
            await socket.ConnectAsync("127.0.0.1", new Uri(url).Port);
        }
    }

    [Fact]
    public async Task A_request_that_never_ends_holds_the_stop_only_for_the_timeout_of_the_host()
    {
        var (url, entered) = ($"http://127.0.0.1:{FreePort.Next()}/", new TaskCompletionSource(Later));
        using var host = new HostBuilder()
            .ConfigureHostOptions(options => options.ShutdownTimeout = TimeSpan.FromMilliseconds(100))
            .ConfigureWebHost(web => web.UseKestrel().UseUrls(url).Configure(app => app.Run(request =>
            {
                entered.SetResult();
                return Task.Delay(Timeout.Infinite, request.RequestAborted);
            })))
            .ConfigureServices(services => services.AddAkka("shop", akka => akka
                .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).WithRaftGroup<Bank>("bank", Section())))
            .Build();
        await host.StartAsync();
        using var http = new HttpClient();
        var reply = http.GetStringAsync(new Uri(url));
        await entered.Task.WaitAsync(Wait.Limit);

        var stopped = host.StopAsync();

        // The default is 30 s.
        await Assert.ThrowsAsync<HttpRequestException>(() => reply.WaitAsync(TimeSpan.FromSeconds(25)));
        await stopped;
    }

    [Fact]
    public async Task A_remote_client_uses_the_actor_system_of_AddRaftGroup()
    {
        using var host = Build(
            Way.AddRaftGroup, services => services.AddRaftClient<Bank>("bank", [$"akka.tcp://raft@127.0.0.1:{_port}"]));
        await host.StartAsync();

        Assert.Equal(4, await Deposit(host));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData($"{Hook} = on", true)]
    public void The_journal_turns_the_signal_hook_off_unless_the_user_has_set_it(string hocon, bool isOn)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop")
            .AddHocon($"akka.loglevel = OFF\n{hocon}", HoconAddMode.Append).WithRaftPersistence(Section());

        Assert.Equal(isOn, akka.Configuration.Value.GetBoolean(Hook, !isOn));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.remote.dot-netty.tcp.ssl.certificate.use-thumbprint-over-file = on", false)]
    public void A_new_actor_system_has_the_safe_transport_if_that_can_load_its_certificate(string hocon, bool isOurs)
    {
        using var host = Build(Way.AddRaftGroup, hocon: hocon);

        var system = SystemOf(host);

        var remote = system.Settings.Config.GetConfig("akka.remote");
        Assert.Equal(
            ("raft", false, isOurs),
            (system.Name, remote.GetBoolean("use-passive-connections"),
                remote.GetString("dot-netty.tcp.transport-class").Contains(nameof(RaftTcpTransport))));
    }

    [Fact]
    public void The_client_without_a_key_is_the_first_that_the_application_has_named()
    {
        using var services = new ServiceCollection().AddLogging()
            .AddRaftGroup<Bank>("a", Section()).AddRaftGroup<Bank>("b", Section())
            .AddRaftClient<Bank>("b").AddRaftClient<Bank>("a").BuildServiceProvider();

        Assert.Same(
            services.GetRequiredKeyedService<IRaftClient<Bank>>("b"), services.GetRequiredService<IRaftClient<Bank>>());
    }

    private static Task<long> Deposit(IHost host) =>
        host.Services.GetRequiredService<IRaftClient<Bank>>().Send(new Deposit("ana", 4));

    private static ActorSystem SystemOf(IHost host) =>
        host.Services.GetService<ActorSystem>() ?? host.Services.GetRequiredService<RaftGroup>().System;

    private IConfigurationSection Section(string hocon = "") => new ConfigurationBuilder().AddCommandLine(
        ["raft:node=a", $"raft:members:a=127.0.0.1:{_port}", $"raft:dataFolder={_folder}", $"raft:hocon={hocon}"])
        .Build().GetSection("raft");

    private IHost Build(Way way, Action<IServiceCollection>? first = null, string hocon = "")
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        var (services, raft) = (builder.Services, Section(hocon));
        first?.Invoke(services);
        if (way != Way.AddRaftGroup)
            services.AddAkka("shop", akka =>
            {
                akka.AddHocon(ConfigurationFactory.ParseString("akka.loglevel = OFF"), HoconAddMode.Prepend);
                if (way == Way.WithRaftGroup)
                    akka.WithRaftGroup<Bank>("bank", raft);
                else if (way == Way.WithRaftShards)
                    akka.WithRaftRemoting().WithRaftShards<Bank>("bank", 2, raft, one => ((Deposit)one).Account);
            });
        if (way is Way.WithRaftGroup or Way.WithRaftShards)
            services.AddRaftClient<Bank>("bank");
        else
            services.AddRaftGroup<Bank>("bank", raft);
        return builder.Build();
    }
}
