plugins {
    kotlin("jvm") version "2.4.21"
    id("org.springframework.boot") version "4.2.1"
}

repositories {
    mavenCentral()
    mavenLocal()
}

dependencies {
    implementation(platform("org.springframework.boot:spring-boot-dependencies:4.2.0"))
    implementation("org.springframework.boot:spring-boot-starter-webmvc")
    implementation(kotlin("reflect"))
    implementation("io.github.ponos-dev:ponos:0.5.0")
}
